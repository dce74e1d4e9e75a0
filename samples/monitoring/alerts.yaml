# What somebody has to hear of when a mirror is served. The times and shares are where most sites
# begin; `promtool test rules alerts.test.yaml` shows each of them at work.
groups:
  - name: kubepkg-mirror
    rules:
      - alert: KubepkgMirrorDown
        expr: up{job="kubepkg-mirror"} == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The mirror at {{ $labels.instance }} does not answer.
          description: >-
            Nodes cannot pull images they do not have yet. Look at the service and its log. If it does run, Prometheus may
            lack `scheme`, `ca_file` or `basic_auth` (its page of targets says why).

      - alert: KubepkgMirrorStoreUnreadable
        expr: kubepkg_mirror_store_readable == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The mirror at {{ $labels.instance }} cannot read its store.
          description: Look at the disk and the log, then run `kubepkg mirror check --store DIR`.

      - alert: KubepkgMirrorStoreUnwritable
        expr: kubepkg_mirror_store_writable == 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The mirror at {{ $labels.instance }} can keep nothing that is pushed.
          description: >-
            `/readyz` says why: mostly less of the disk is free than `--min-free` asks for. Imports
            fail, pulls still work.

      - alert: KubepkgMirrorCertificateExpires
        expr: kubepkg_mirror_certificate_not_after_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The certificate of the mirror at {{ $labels.instance }} ends in {{ $value | humanizeDuration }}.
          description: Put a new one in its place; the mirror takes it without a restart.

      - alert: KubepkgMirrorCertificateExpired
        expr: kubepkg_mirror_certificate_not_after_timestamp_seconds - time() <= 0
        labels:
          severity: critical
        annotations:
          summary: The certificate of the mirror at {{ $labels.instance }} has ended.
          description: Nodes pull nothing until a new one is in its place.

      - alert: KubepkgMirrorSettingsUnread
        expr: kubepkg_mirror_settings_reload_failed == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The mirror at {{ $labels.instance }} cannot use its file of the {{ $labels.file }}.
          description: It was changed; what was read before goes on. The log says what is wrong with it.

      - alert: KubepkgMirrorWrongLogins
        expr: increase(kubepkg_mirror_login_failures_total[10m]) > 50
        labels:
          severity: warning
        annotations:
          summary: Wrong passwords are shown to the mirror at {{ $labels.instance }}.
          description: Somebody guesses, or a machine has an old password. The log names users and addresses.

      - alert: KubepkgMirrorFails
        expr: sum by (instance) (rate(kubepkg_mirror_requests_total{status="5xx", kind!="health"}[5m])) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The mirror at {{ $labels.instance }} answers requests with errors of its own.
          description: The log names them. Pushes are refused with 507 while too little space is free.

      - alert: KubepkgMirrorDiskFills
        expr: kubepkg_mirror_disk_free_bytes / kubepkg_mirror_disk_size_bytes < 0.10
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The disk of the mirror at {{ $labels.instance }} has {{ $value | humanizePercentage }} left.
          description: Free some with `kubepkg mirror prune` and `kubepkg mirror gc`, or make the disk larger.

      - alert: KubepkgMirrorDiskFull
        expr: kubepkg_mirror_disk_free_bytes / kubepkg_mirror_disk_size_bytes < 0.02
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The disk of the mirror at {{ $labels.instance }} is nearly full.
          description: Below `--min-free` (1 %) pushes are refused; imports fail. Pulls still work.

      - alert: KubepkgMirrorIndexExpires
        expr: kubepkg_mirror_index_acceptable_until_timestamp_seconds - time() < 14 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The index {{ $labels.url }} expires in {{ $value | humanizeDuration }}.
          description: Import a bundle that was made from a newer index before that.

      - alert: KubepkgMirrorIndexExpired
        expr: kubepkg_mirror_index_acceptable_until_timestamp_seconds - time() <= 0
        labels:
          severity: critical
        annotations:
          summary: The index {{ $labels.url }} has expired.
          description: Clusters refuse to install from it. Import a bundle that was made from a newer one.

      - alert: KubepkgMirrorVersionWithdrawn
        # A login that may not read everything sees only the number.
        expr: kubepkg_mirror_withdrawn_version_info or on (instance) kubepkg_mirror_withdrawn_versions > 0
        labels:
          severity: warning
        annotations:
          summary: >-
            The mirror at {{ $labels.instance }} holds a withdrawn version
            {{- with $labels.package }}: {{ . }} {{ $labels.version }} ({{ $labels.reason }}){{ end }}.
          description: >-
            Move clusters to {{ or $labels.replacement "another version" }}, then run
            `kubepkg mirror prune --package NAME@VERSION`. `kubepkg mirror list` shows all withdrawals.

      - alert: KubepkgMirrorContentDamaged
        expr: kubepkg_mirror_quarantined_contents > 0
        labels:
          severity: critical
        annotations:
          summary: The mirror at {{ $labels.instance }} set {{ $value }} damaged pieces of content aside.
          description: >-
            They are not served until they are brought again by an import or a push. Look at the
            disk; `kubepkg mirror check --store DIR` says which they are.

      - alert: KubepkgMirrorScrubStands
        # before the first round came to its end: since when it runs
        expr: >-
          time() - ((kubepkg_mirror_scrub_last_pass_timestamp_seconds
          or kubepkg_mirror_scrub_round_start_timestamp_seconds) and kubepkg_mirror_store_writable) > 30 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: All content of the mirror at {{ $labels.instance }} was not read for {{ $value | humanizeDuration }}.
          description: A large store may need a higher `--scrub-rate`; else the log says why it stands.

      - alert: KubepkgMirrorScrubFails
        expr: increase(kubepkg_mirror_scrub_failures_total[6h]) > 1
        labels:
          severity: warning
        annotations:
          summary: The mirror at {{ $labels.instance }} cannot look for damage in its content.
          description: The log says what cannot be read. It tries again every ten minutes.

      - alert: KubepkgMirrorGcFails
        expr: increase(kubepkg_mirror_gc_runs_total{result="failed"}[12h]) > 1
        labels:
          severity: warning
        annotations:
          summary: Collection fails on the mirror at {{ $labels.instance }}.
          description: Nothing is lost, but the disk fills up. `kubepkg mirror gc --store DIR` says why.

      - alert: KubepkgMirrorGcStands
        # before the first one: since when it is served; one that only reads its store need not be
        expr: >-
          time() - ((kubepkg_mirror_gc_last_success_timestamp_seconds
          or kubepkg_mirror_start_timestamp_seconds) and kubepkg_mirror_store_writable) > 2 * 86400
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The mirror at {{ $labels.instance }} was not collected for {{ $value | humanizeDuration }}.
          description: With `--gc-every 0` take this rule away.

      - alert: KubepkgMirrorConnectionsRefused
        expr: increase(kubepkg_mirror_connections_refused_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: The mirror at {{ $labels.instance }} turns connections away.
          description: It has as many as it may hold. Raise the limit of open files, or find who opens them.

      - alert: KubepkgMirrorMisses
        expr: sum by (instance) (increase(kubepkg_mirror_misses_total{kind="manifest"}[1h])) > 0
        for: 15m
        labels:
          severity: info
        annotations:
          summary: Images are asked for that the mirror at {{ $labels.instance }} does not have.
          description: Its page lists them, as `kubepkg mirror wanted --store DIR` does; the next bundle can bring them.
