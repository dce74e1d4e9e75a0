# shellcheck shell=bash
# The conformance suite of the Backend trait, for Helm.

backend_conforms() {
    "$KPTEST_CONFORMANCE" --ignored --test-threads 4 | tee log/conformance
    grep -E '^test result: ok\. [1-9]' log/conformance
}

if [ -n "${KPTEST_CONFORMANCE:-}" ]; then
    start_check 'the Helm backend passes the conformance suite' backend_conforms
else
    lacking 'KPTEST_CONFORMANCE (tests/run --only operator builds it)'
fi
