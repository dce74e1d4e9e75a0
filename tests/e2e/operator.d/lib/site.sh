# shellcheck shell=bash
# Publishes packages on a connected side, carries them over in a bundle, and serves the mirror.
#
# The charts are real. The images are not: one busybox that answers the charts' probes stands in
# for each of them, under the real name.

. "$e2e/images.sh"
. "$e2e/upstream.sh"

app_image=registry.example.com/stand-in:1
declare -A app_digest

stand_in_image() {
    local root=$WORK/stand-in probe
    mkdir -p "$root/www"
    for probe in index.html healthz livez readyz ping; do echo ok >"$root/www/$probe"; done
    cat >"$root/stand-in" <<'SH'
#!/bin/sh
# cert-manager's post-install Job runs `check api`.
[ "$1" != check ] || exit 0
# Without arguments this is the pause container, which shares the pod's ports.
[ $# = 0 ] || for port in 6080 8080 8081 9093 9403; do httpd -p $port -h /www; done
trap exit TERM
sleep 86400 &
wait
SH
    chmod +x "$root/stand-in"
    busybox_layer busybox.tgz
    pack "$root" stand-in.tgz
    crane append --oci-empty-base -f busybox.tgz -f stand-in.tgz -t "$upstream/$app_image"
    crane mutate --set-platform "linux/$arch" --entrypoint /stand-in --user 65532 --env PATH=/bin "$upstream/$app_image"
}

# Fills in the digests that packages.yaml leaves open, and publishes the images that it names.
pin_packages() {
    local image
    sed -n 's/^ *- \(.*\)@STAND_IN$/\1/p' "$e2e/operator.d/packages.yaml" | while read -r image; do
        crane copy "$upstream/$app_image" "$upstream/$image"
    done
    local edits=(-e "s|@STAND_IN|@$(crane digest "$upstream/$app_image")|" -e "s|TREE|$(cat tree.reference)|") archive
    for archive in www/charts/*.tgz; do edits+=(-e "s|digest: ${archive##*/}|digest: \"$(digest_of "$archive")\"|"); done
    mkdir packages
    sed "${edits[@]}" "$e2e/operator.d/packages.yaml" >packages/all.yaml
}

publish_charts() {
    local version
    cp "$charts"/{alertmanager,cert-manager,kube-state-metrics,installed/traefik}-*.tgz www/charts/
    for version in {1..9}.0.0; do helm package "$e2e/operator.d/app" --version "$version" -d www/charts; done
    helm repo index www/charts
    push_chart "$upstream/quay.io/jetstack/charts" www/charts/cert-manager-v1.21.2.tgz cert-manager v1.21.2
    push_chart "$upstream/ghcr.io/traefik/helm" www/charts/traefik-41.3.0.tgz traefik 41.3.0

    mkdir tree
    cp -r "$e2e/operator.d/app" tree/
    echo 'greeting: from the tree' >tree/app/values-site.yaml
    kubepkg push tree "$upstream/registry.example.com/tree:1" | sed "s|^$upstream/||" >tree.reference
}

carry_over() {
    stand_in_image
    publish_charts
    pin_packages
    kubepkg repo keygen release
    kubepkg repo index packages --sign-key release.key -o www/index.yaml
    kubepkg bundle create platform app-versions tree --repo "http://$web/index.yaml" --public-key release.pub \
        --mirror "http://$upstream" -o site.tar
    kubepkg bundle import site.tar --store store --public-key release.pub
    kubepkg node-config containerd --store store --mirror "http://$mirror" -o certs.d
}

# Afterwards, a tripwire stands in place of the connected side and of the name server.
site_start() {
    local version
    need crane helm docker-registry busybox python3 jq "$KUBEPKG"
    upstream_start
    must 'signed packages reach the store in a bundle' carry_over
    crash upstream
    crash web
    for version in {1..9}; do app_digest[$version]=$(digest_of "www/charts/app-$version.0.0.tgz"); done

    echo 'nameserver 127.0.0.1' >resolv.conf
    mount --bind resolv.conf /etc/resolv.conf
    daemon tripwire python3 "$e2e/operator.d/lib/tripwire.py" "${upstream#*:}" "${web#*:}"
    started tripwire grep -x listening log/tripwire
    serve_store store
}

# crash NAME: kill -9 of a daemon.
crash() {
    local pid=pid_$1
    kill -KILL "${!pid}"
    wait "${!pid}" || true
} 2>/dev/null
