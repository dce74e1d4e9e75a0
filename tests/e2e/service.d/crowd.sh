# shellcheck shell=bash
echo "== very many idle connections"
manifest=/v2/tls/skopeo/manifests/v1
# As many as the system lets one process have: a connection and its file take two of what it may open.
ulimit -n "$(ulimit -Hn)"
idle=10000
most=$((($(ulimit -n) - 256) / 2 - 64))
[ "$idle" -le "$most" ] || idle=$most
room="--max-connections $((idle + 64))"
expiring=$((idle / 10))
[ "${1-}" != --long ] || expiring=$idle
# Separate mirrors, because on a busy machine a timeout would close the first connections before
# the last ones are open.
for kind in plain tls; do
    beside "held_$kind" $kind "$room --idle-timeout 1h" idle "$idle" never "$manifest"
    found "held_$kind" "$idle connections ($kind): memory is bounded, a manifest is served quickly"
    beside "closed_$kind" $kind "$room --idle-timeout 5s" idle "$expiring" 5 "$manifest"
    found "closed_$kind" "$expiring connections ($kind): all are closed after the timeout"
done
