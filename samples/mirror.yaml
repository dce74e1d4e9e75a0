# Settings of a mirror: kubepkg mirror serve --config mirror.yaml
#
# Each setting is a flag of `mirror serve` by the same name (--min-free is minFree here). Flags and
# variables override this file. Relative paths start at its folder. docs/serving.md has the defaults.
# Check the file with: kubepkg mirror serve --config FILE --check
apiVersion: kubepkg.dev/v1
kind: MirrorSettings

# The store, as `bundle import` made it.
store: /srv/mirror

# Or a store in a bucket, which several mirrors can serve. Each needs a local folder for uploads,
# users and its certificate. The connection comes from AWS_ACCESS_KEY_ID, AWS_ENDPOINT_URL, …
#   store: s3://mirror/site-a
# local: /var/lib/kubepkg-mirror

# Where to listen; several are possible.
listen:
- 0.0.0.0:5000
# - "[::]:5000"

# TLS with a self-signed certificate, kept in the store. List the names and addresses that nodes use.
# Nodes get the CA with their settings: kubepkg node-config containerd --store /srv/mirror …
selfSigned:
- mirror.example.com
- 10.0.0.5

# Or with a certificate of your own, which is reloaded when it changes.
# tlsCert: tls/mirror.crt
# tlsKey: tls/mirror.key
# tlsCa: tls/ca.crt          # included in node settings

# Require client certificates from this CA.
# clientCa: tls/clients.crt

# Users are in the file `users` of the store (kubepkg mirror user add alice --store /srv/mirror), or
# here:
# htpasswd: users

# Who may pull, push and delete where. Without it everybody pulls and users push.
access: mirror-access.yaml

# Limit of failed logins a minute, for one user and address.
loginFailures: 20
# The secret that signs tokens, by default `token-key` in the store. All mirrors of one bucket
# need the same secret (openssl rand -hex 32):
# tokenKeyFile: token-key
# Proxies whose X-Forwarded-For and X-Forwarded-Proto headers are trusted.
# trustedProxy: [10.0.0.4]
# How often certificates, users and rules are reloaded.
reloadEvery: 5s

# Other names of this mirror, besides the request's host.
# ownName: [mirror.example.com:5000]
# The URL that clients use, if the mirror is behind a proxy.
# externalUrl: https://mirror.example.com

# Share of the disk that stays free, in percent.
minFree: 1

# How often garbage collection runs, and how long unreferenced content stays.
gcEvery: 6h
gcGrace: 1h
# Bytes a second that the scrub reads to find damage; 0 turns it off.
scrubRate: 20MiB

# Connection limits.
idleTimeout: 5m
headerTimeout: 30s
handshakeTimeout: 10s
maxConnections: 4096
# Time for running transfers to finish at shutdown.
stopWithin: 18s

# Log lines as JSON, one for each request.
logFormat: json
verbose: 1

# insecureHttp: false       # plain HTTP for other machines
# readOnly: false           # no pushes and no garbage collection
# anonymousPush: false      # everybody may push
# noAnonymousMount: false
# sparseIndexes: false
# quiet: false
