# shellcheck shell=bash
echo "== clients that do nothing, or little"
# unread TIMEOUT IDLE WHAT: runs rude/unread.py over each protocol.
unread() {
    local flags="--idle-timeout $1" name=unread_$2
    beside "${name}_plain" plain "$flags" unread http/1.1 200 "$2" "$large_digest"
    beside "${name}_tls" tls "$flags" unread http/1.1 200 "$2" "$large_digest"
    beside "${name}_h2" tls "$flags" unread h2 100 "$2" "$large_digest"
    found "${name}_plain" "200 clients that never read: $3"
    found "${name}_tls" 'the same with TLS'
    found "${name}_h2" 'the same with 100 clients of HTTP/2 and 32 requests each'
}
unread 1h never 'memory is bounded, others are served'
unread 6s 6 'all are closed after the timeout'

for kind in plain tls; do beside "full_$kind" $kind '--max-connections 50' full 50 "$large_digest"; done
found full_plain 'as many connections as there may be: in use, others are refused; quiet, they make way'
found full_tls 'the same with TLS'

for kind in plain tls; do
    beside "stalled_$kind" $kind '--idle-timeout 4s' stalled http/1.1 4
    beside "slow_$kind" $kind '--idle-timeout 6s --header-timeout 3s --handshake-timeout 3s' slow 3 6
done
beside stalled_h2 tls '--idle-timeout 4s' stalled h2 4
found stalled_plain 'uploads that stop in the middle are ended and go on later'
found stalled_tls 'the same with TLS'
found stalled_h2 'the same with HTTP/2'
found slow_plain 'what is asked byte by byte is ended, what is pushed byte by byte arrives'
found slow_tls 'the same with TLS'
