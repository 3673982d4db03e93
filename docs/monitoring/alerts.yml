# Prometheus alert rules for Ack Recovery. docs/operations.md explains each alert.
# An alert keeps the labels pod, namespace and cluster if its target has them, as with Pulsar's Helm chart.
# The alerts for an incident of all brokers keep only the last two, so that it pages once.
groups:
  - name: ack-recovery
    rules:
      - alert: AckRecoveryNotActive
        expr: min by (instance, pod, namespace, cluster) (ack_recovery_active) == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Ack Recovery is configured on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}, but not active"
          runbook: docs/operations.md#ackrecoverynotactive
      # Pulsar's own series can have other labels namespace and cluster than their target, so they are joined by instance.
      - alert: AckRecoveryMissing
        expr: >-
          max by (instance, pod, namespace, cluster) (
            (up == 1 and on (instance) pulsar_broker_topics_count > 0 unless on (instance) ack_recovery_active)
            and on (job, namespace, cluster) last_over_time(ack_recovery_active[1d])
          )
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: "Ack Recovery is missing on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}"
          runbook: docs/operations.md#ackrecoverymissing
      - alert: AckRecoveryStopped
        expr: sum by (namespace, cluster) (ack_recovery_recoveries{ack_recovery_phase="stopped"}) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} recoveries have stopped{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}"
          runbook: docs/operations.md#ackrecoverystopped
      - alert: AckRecoveryOutage
        expr: max by (namespace, cluster) (ack_recovery_outage) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Many recoveries fail at the same time{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}"
          runbook: docs/operations.md#ackrecoveryoutage
      - alert: AckRecoveryConsumersCannotRead
        expr: >-
          count by (namespace, cluster) (ack_recovery_active and on (instance) max_over_time(pulsar_ml_ReadEntriesErrors[3m]) > 0)
          unless on (namespace, cluster) (ack_recovery_recoveries{ack_recovery_phase="stopped"} > 0 or ack_recovery_outage > 0)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Reads of topics keep failing{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}; consumers may get nothing"
          runbook: docs/operations.md#ackrecoveryconsumerscannotread
      # increase() misses what was counted before the first scrape of a new series or a restarted process.
      - alert: AckRecoveryDataLost
        expr: >-
          sum by (namespace, cluster) (
            ack_recovery_losses_total{ack_recovery_cause=~"missing_ledger|automatic_skip"} > 0
            and (
              increase(ack_recovery_losses_total[15m]) > 0
              or (ack_recovery_losses_total unless last_over_time(ack_recovery_losses_total[1h] offset 15m))
              or (ack_recovery_losses_total and on (instance) (time() - process_start_time_seconds < 900))
            )
          )
        labels:
          severity: critical
        annotations:
          summary: "Data was lost{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}, and no recovery has waited for an operator"
          runbook: docs/operations.md#ackrecoverydatalost
      # Only a broker can tell a new gap from an old one.
      - alert: AckRecoveryDataSkipped
        expr: >-
          sum by (instance, pod, namespace, cluster) (
            ack_recovery_losses_total{ack_recovery_cause=~"skip|unknown_ledger"} > 0
            and (
              increase(ack_recovery_losses_total[15m]) > 0
              or (ack_recovery_losses_total unless last_over_time(ack_recovery_losses_total[1h] offset 15m))
              or (ack_recovery_losses_total and on (instance) (time() - process_start_time_seconds < 900))
            )
            or ack_recovery_gaps_total > 0
            and (
              increase(ack_recovery_gaps_total[15m]) > 0
              or (ack_recovery_gaps_total unless last_over_time(ack_recovery_gaps_total[1h] offset 15m))
              or (ack_recovery_gaps_total and on (instance) (time() - process_start_time_seconds < 900))
            )
            unless on (instance) ack_recovery_losses_total
          )
        labels:
          severity: warning
        annotations:
          summary: "Lost data was skipped on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}"
          runbook: docs/operations.md#ackrecoverydataskipped
      - alert: AckRecoveryStuck
        expr: >-
          sum by (instance, pod, namespace, cluster) (ack_recovery_recoveries{ack_recovery_phase=~"awaiting_permit|opening|recovering|backing_off"}) > 0
          and sum by (instance, pod, namespace, cluster) (increase(ack_recovery_entries_applied_total[15m])) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Recoveries are pending on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}, but no entries are replayed"
          runbook: docs/operations.md#ackrecoverystuck
      - alert: AckRecoveryUnforeseenFailure
        expr: >-
          sum by (instance, pod, namespace, cluster, error_type) (
            ack_recovery_failures_total{ack_recovery_verdict="stop",error_type!~"LedgerLost|ObjectMissing|EntryLost|DigestMismatch|MalformedEntry|LogRefused|LogUnavailable"} > 0
            and (
              increase(ack_recovery_failures_total[15m]) > 0
              or (ack_recovery_failures_total unless last_over_time(ack_recovery_failures_total[1h] offset 15m))
              or (ack_recovery_failures_total and on (instance) (time() - process_start_time_seconds < 900))
            )
          )
        labels:
          severity: warning
        annotations:
          summary: "A recovery on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} stopped with {{ $labels.error_type }}"
          runbook: docs/operations.md#ackrecoveryunforeseenfailure
      - alert: AckRecoverySlow
        expr: >-
          histogram_quantile(0.95, sum by (instance, pod, namespace, cluster, le) (rate(ack_recovery_replay_duration_seconds_bucket[1h]))) > 300
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "5 % of the recoveries on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} take more than 5 minutes"
          runbook: docs/operations.md#ackrecoveryslow
      - alert: AckRecoveryLong
        expr: max by (instance, pod, namespace, cluster) (ack_recovery_replay_longest_seconds) > 900
        labels:
          severity: warning
        annotations:
          summary: "A recovery on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} has been in progress for {{ $value | humanizeDuration }}"
          runbook: docs/operations.md#ackrecoverylong
      - alert: AckRecoveryLogNotTrimmed
        expr: max by (instance, pod, namespace, cluster) (ack_recovery_untrimmable_longest_seconds) > 86400
        labels:
          severity: warning
        annotations:
          summary: "A log on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} could not be trimmed for {{ $value | humanizeDuration }}"
          runbook: docs/operations.md#ackrecoverylognottrimmed
      - alert: AckRecoveryHangingTransactions
        expr: >-
          max by (namespace, cluster) (ack_recovery_hanging_transactions) > 0
          unless on (namespace, cluster) ack_recovery_recoveries{ack_recovery_phase="stopped"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "At least {{ $value }} transactions hang{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}; consumers may get nothing"
          runbook: docs/operations.md#ackrecoveryhangingtransactions

      - alert: AckRecoveryTopicHeldBack
        expr: max by (instance, pod, namespace, cluster) (ack_recovery_held_back_longest_seconds) > 900
        labels:
          severity: warning
        annotations:
          summary: "An open transaction has held back a topic on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} for {{ $value | humanizeDuration }}"
          runbook: docs/operations.md#ackrecoverytopicheldback

      - alert: AckRecoveryHangingNotKnown
        expr: max by (instance, pod, namespace, cluster) (ack_recovery_hanging_not_known) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "No coordinator answers about {{ $value }} old transactions on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }}"
          runbook: docs/operations.md#ackrecoveryhangingnotknown

      - alert: AckRecoveryHangingCheckStopped
        expr: max by (instance, pod, namespace, cluster) (ack_recovery_hanging_check_delay_seconds) > 600
        labels:
          severity: warning
        annotations:
          summary: "The check for hanging transactions on {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} is overdue by {{ $value | humanizeDuration }}"
          runbook: docs/operations.md#ackrecoveryhangingcheckstopped

      - alert: AckRecoveryOutsideCluster
        expr: min by (instance, pod, namespace, cluster) (ack_recovery_cluster_joined) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} has clustering enabled, but is in no cluster"
          runbook: docs/operations.md#ackrecoveryoutsidecluster

      - alert: AckRecoveryCertificateExpires
        expr: min by (instance, pod, namespace, cluster) (ack_recovery_cluster_certificate_left_seconds) < 30 * 86400
        labels:
          severity: warning
        annotations:
          summary: "The cluster certificate of {{ or $labels.pod $labels.instance }}{{ with $labels.cluster }} in Pulsar cluster {{ . }}{{ end }} expires within 30 days, or has expired"
          runbook: docs/operations.md#ackrecoverycertificateexpires
