# promtool test rules alerts.test.yaml
rule_files:
  - alerts.yaml

evaluation_interval: 5m

tests:
  # nothing is amiss
  - interval: 1m
    input_series:
      - series: 'up{job="kubepkg-mirror", instance="a"}'
        values: 1x240
      - series: 'kubepkg_mirror_store_readable{instance="a"}'
        values: 1x240
      - series: 'kubepkg_mirror_requests_total{instance="a", kind="manifest", status="5xx"}'
        values: 0x240
      - series: 'kubepkg_mirror_requests_total{instance="a", kind="health", status="5xx"}'
        values: 0+3x240
      - series: 'kubepkg_mirror_store_writable{instance="a"}'
        values: 1x240
      - series: 'kubepkg_mirror_certificate_not_after_timestamp_seconds{instance="a"}'
        values: 2592000x240
      - series: 'kubepkg_mirror_settings_reload_failed{instance="a", file="users"}'
        values: 0x240
      - series: 'kubepkg_mirror_login_failures_total{instance="a"}'
        values: 0+1x240
      - series: 'kubepkg_mirror_scrub_failures_total{instance="a"}'
        values: 1x240
      - series: 'kubepkg_mirror_disk_free_bytes{instance="a"}'
        values: 50x240
      - series: 'kubepkg_mirror_disk_size_bytes{instance="a"}'
        values: 100x240
      - series: 'kubepkg_mirror_index_acceptable_until_timestamp_seconds{instance="a", url="https://x/index.yaml"}'
        values: 2592000x240
      - series: 'kubepkg_mirror_quarantined_contents{instance="a"}'
        values: 0x240
      - series: 'kubepkg_mirror_gc_runs_total{instance="a", result="failed"}'
        values: 0x240
      - series: 'kubepkg_mirror_misses_total{instance="a", kind="manifest"}'
        values: 7x240
    alert_rule_test:
      - eval_time: 4h
        alertname: KubepkgMirrorDown
      - eval_time: 4h
        alertname: KubepkgMirrorStoreUnreadable
      - eval_time: 4h
        alertname: KubepkgMirrorFails
      - eval_time: 4h
        alertname: KubepkgMirrorStoreUnwritable
      - eval_time: 4h
        alertname: KubepkgMirrorCertificateExpires
      - eval_time: 4h
        alertname: KubepkgMirrorCertificateExpired
      - eval_time: 4h
        alertname: KubepkgMirrorSettingsUnread
      - eval_time: 4h
        alertname: KubepkgMirrorWrongLogins
      - eval_time: 4h
        alertname: KubepkgMirrorScrubFails
      - eval_time: 4h
        alertname: KubepkgMirrorDiskFills
      - eval_time: 4h
        alertname: KubepkgMirrorIndexExpires
      - eval_time: 4h
        alertname: KubepkgMirrorContentDamaged
      - eval_time: 4h
        alertname: KubepkgMirrorGcFails
      - eval_time: 4h
        alertname: KubepkgMirrorMisses

  # everything is
  - interval: 1m
    input_series:
      - series: 'up{job="kubepkg-mirror", instance="a"}'
        values: 0x240
      - series: 'kubepkg_mirror_store_readable{instance="a"}'
        values: 0x240
      - series: 'kubepkg_mirror_requests_total{instance="a", kind="manifest", status="5xx"}'
        values: 0+3x240
      - series: 'kubepkg_mirror_store_writable{instance="a"}'
        values: 0x240
      - series: 'kubepkg_mirror_certificate_not_after_timestamp_seconds{instance="a"}'
        values: 3600x240
      - series: 'kubepkg_mirror_settings_reload_failed{instance="a", file="users"}'
        values: 1x240
      - series: 'kubepkg_mirror_login_failures_total{instance="a"}'
        values: 0+10x240
      - series: 'kubepkg_mirror_scrub_failures_total{instance="a"}'
        values: 0+1x240
      - series: 'kubepkg_mirror_disk_free_bytes{instance="a"}'
        values: 1x240
      - series: 'kubepkg_mirror_disk_size_bytes{instance="a"}'
        values: 100x240
      - series: 'kubepkg_mirror_index_acceptable_until_timestamp_seconds{instance="a", url="https://x/index.yaml"}'
        values: 3600x240
      - series: 'kubepkg_mirror_quarantined_contents{instance="a"}'
        values: 2x240
      - series: 'kubepkg_mirror_gc_runs_total{instance="a", result="failed"}'
        values: 0+1x240
      - series: 'kubepkg_mirror_connections_refused_total{instance="a"}'
        values: 0+1x240
      - series: 'kubepkg_mirror_misses_total{instance="a", kind="manifest"}'
        values: 0+1x240
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing", alertname!~"KubepkgMirror(IndexExpires|CertificateExpires|DiskFills)"})
        eval_time: 4h
        exp_samples:
          - labels: '{alertname="KubepkgMirrorDown"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorStoreUnreadable"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorStoreUnwritable"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorCertificateExpired"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorSettingsUnread"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorWrongLogins"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorScrubFails"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorFails"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorDiskFull"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorIndexExpired"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorContentDamaged"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorGcFails"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorConnectionsRefused"}'
            value: 1
          - labels: '{alertname="KubepkgMirrorMisses"}'
            value: 1
    alert_rule_test:
      - eval_time: 4h
        alertname: KubepkgMirrorContentDamaged
        exp_alerts:
          - exp_labels:
              severity: critical
              instance: a
            exp_annotations:
              summary: The mirror at a set 2 damaged pieces of content aside.
              description: >-
                They are not served until they are brought again by an import or a push. Look at
                the disk; `kubepkg mirror check --store DIR` says which they are.

  # what has long not happened
  - interval: 4m
    input_series:
      - series: 'kubepkg_mirror_gc_last_success_timestamp_seconds{instance="a"}'
        values: 0x12000
      - series: 'kubepkg_mirror_scrub_last_pass_timestamp_seconds{instance="a"}'
        values: 0x12000
      - series: 'kubepkg_mirror_store_writable{instance="a"}'
        values: 1x12000
    alert_rule_test:
      - eval_time: 47h
        alertname: KubepkgMirrorGcStands
      - eval_time: 50h
        alertname: KubepkgMirrorGcStands
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: a
            exp_annotations:
              summary: The mirror at a was not collected for 2d 2h 0m 0s.
              description: With `--gc-every 0` take this rule away.
      - eval_time: 700h
        alertname: KubepkgMirrorScrubStands
      - eval_time: 744h
        alertname: KubepkgMirrorScrubStands
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: a
            exp_annotations:
              summary: All content of the mirror at a was not read for 31d 0h 0m 0s.
              description: A large store may need a higher `--scrub-rate`; else the log says why it stands.

  # what has never happened yet: a mirror that may write its store is not collected, one that only
  # reads its store need not be
  - interval: 4m
    input_series:
      - series: 'kubepkg_mirror_start_timestamp_seconds{instance="a"}'
        values: 0x12000
      - series: 'kubepkg_mirror_store_writable{instance="a"}'
        values: 1x12000
      # once looked after, and only read since
      - series: 'kubepkg_mirror_gc_last_success_timestamp_seconds{instance="b"}'
        values: 0x12000
      - series: 'kubepkg_mirror_scrub_last_pass_timestamp_seconds{instance="b"}'
        values: 0x12000
      - series: 'kubepkg_mirror_start_timestamp_seconds{instance="b"}'
        values: 0x12000
      - series: 'kubepkg_mirror_scrub_round_start_timestamp_seconds{instance="a"}'
        values: 0x12000
    alert_rule_test:
      - eval_time: 50h
        alertname: KubepkgMirrorGcStands
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: a
            exp_annotations:
              summary: The mirror at a was not collected for 2d 2h 0m 0s.
              description: With `--gc-every 0` take this rule away.
      - eval_time: 700h
        alertname: KubepkgMirrorScrubStands
      - eval_time: 744h
        alertname: KubepkgMirrorScrubStands
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: a
            exp_annotations:
              summary: All content of the mirror at a was not read for 31d 0h 0m 0s.
              description: A large store may need a higher `--scrub-rate`; else the log says why it stands.

  # a: withdrawn version with details; b: only the number is visible; c: none
  - interval: 1m
    input_series:
      - series: 'kubepkg_mirror_withdrawn_version_info{instance="a", package="web", version="1.0.0", reason="CVE-2026-1234", replacement="1.0.1"}'
        values: 1x10
      - series: 'kubepkg_mirror_withdrawn_versions{instance="a"}'
        values: 1x10
      - series: 'kubepkg_mirror_withdrawn_versions{instance="b"}'
        values: 1x10
      - series: 'kubepkg_mirror_withdrawn_versions{instance="c"}'
        values: 0x10
    alert_rule_test:
      - eval_time: 5m
        alertname: KubepkgMirrorVersionWithdrawn
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, package: web, version: 1.0.0, reason: CVE-2026-1234, replacement: 1.0.1}
            exp_annotations:
              summary: "The mirror at a holds a withdrawn version: web 1.0.0 (CVE-2026-1234)."
              description: >-
                Move clusters to 1.0.1, then run `kubepkg mirror prune --package NAME@VERSION`.
                `kubepkg mirror list` shows all withdrawals.
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: The mirror at b holds a withdrawn version.
              description: >-
                Move clusters to another version, then run `kubepkg mirror prune --package NAME@VERSION`.
                `kubepkg mirror list` shows all withdrawals.
