# shellcheck shell=bash
# Checks that run side by side, because most of their time is spent waiting for the cluster.

running=()
mkfifo slots
exec {slots}<>slots
printf '%.0s\n' {1..6} >&"$slots"

# start_check WHAT COMMAND…: like `check`, but returns as soon as the command has one of the slots.
start_check() {
    local what=$1
    shift
    read -r -u "$slots"
    (
        log=$WORK/log/check.$BASHPID began=$EPOCHREALTIME
        trap 'echo >&"$slots"' EXIT
        traced "$@" >"$log" 2>&1 </dev/null &
        if wait $!; then
            printf 'ok    %s (%s s)\n' "$what" "$(seconds_since "$began")"
        else
            printf 'FAIL  %s\n%s\n' "$what" "$(tail -n 40 "$log" | sed 's/^/      | /')"
            exit 1
        fi
    ) &
    running+=($!)
}

# traced COMMAND…: if it fails, names the calls that led there.
traced() {
    set -E
    trap 'frame=0; echo "failed: $BASH_COMMAND"; while caller $((frame++)); do :; done >&2' ERR
    "$@"
}

# Waits for all started checks and counts them.
await_checks() {
    local pid
    for pid in "${running[@]}"; do
        if wait "$pid"; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
    done
    running=()
}
