# Run with: promtool test rules alerts.test.yml
rule_files: [alerts.yml]
tests:
  - name: a plug-in that is not active until a restart
    interval: 1m
    input_series:
      - series: 'ack_recovery_active{instance="b"}'
        values: '0+0x5 1+0x5'
    alert_rule_test:
      - {alertname: AckRecoveryNotActive, eval_time: 0m, exp_alerts: []}
      - alertname: AckRecoveryNotActive
        eval_time: 2m
        exp_alerts:
          - exp_labels: {instance: b, severity: critical}
            exp_annotations:
              summary: "Ack Recovery is configured on b, but not active"
              runbook: docs/operations.md#ackrecoverynotactive
      - {alertname: AckRecoveryNotActive, eval_time: 7m, exp_alerts: []}
  - name: stopped recoveries
    interval: 1m
    input_series:
      - series: 'ack_recovery_recoveries{instance="b",ack_recovery_kind="subscription",ack_recovery_phase="stopped"}'
        values: '0+0x4 2+0x4 0'
      - series: 'ack_recovery_recoveries{instance="b",ack_recovery_kind="subscription",ack_recovery_phase="recovered"}'
        values: '9+0x10'
      - series: 'ack_recovery_recoveries{instance="c",ack_recovery_kind="transaction_buffer",ack_recovery_phase="stopped"}'
        values: '0+0x4 1+0x4 0'
      - series: 'ack_recovery_hanging_transactions{instance="c"}'
        values: '0 1x9'
    alert_rule_test:
      - {alertname: AckRecoveryStopped, eval_time: 4m, exp_alerts: []}
      - alertname: AckRecoveryStopped
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "3 recoveries have stopped"
              runbook: docs/operations.md#ackrecoverystopped
      - {alertname: AckRecoveryHangingTransactions, eval_time: 8m, exp_alerts: []}
      - {alertname: AckRecoveryStopped, eval_time: 10m, exp_alerts: []}
  - name: an outage of more than five minutes
    interval: 1m
    input_series:
      - series: 'ack_recovery_outage{instance="b"}'
        values: '1+0x9 0'
    alert_rule_test:
      - {alertname: AckRecoveryOutage, eval_time: 4m, exp_alerts: []}
      - alertname: AckRecoveryOutage
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Many recoveries fail at the same time"
              runbook: docs/operations.md#ackrecoveryoutage
      - {alertname: AckRecoveryOutage, eval_time: 10m, exp_alerts: []}
  - name: a broker that comes back without the plug-in, and one that has no topic yet
    interval: 1m
    input_series:
      - {series: 'up{instance="b"}', values: '1x40'}
      - {series: 'up{instance="c"}', values: '1x40'}
      - {series: 'pulsar_broker_topics_count{instance="b"}', values: '5x40'}
      - {series: 'pulsar_broker_topics_count{instance="c"}', values: '0x40'}
      - {series: 'ack_recovery_active{instance="b"}', values: '1x9 stale _x20 1x9'}
    alert_rule_test:
      - {alertname: AckRecoveryMissing, eval_time: 20m, exp_alerts: []}
      - alertname: AckRecoveryMissing
        eval_time: 26m
        exp_alerts:
          - exp_labels: {instance: b, severity: critical}
            exp_annotations:
              summary: "Ack Recovery is missing on b"
              runbook: docs/operations.md#ackrecoverymissing
      - {alertname: AckRecoveryMissing, eval_time: 35m, exp_alerts: []}
  - name: one failed read, and then a consumer that stands at a lost ledger
    interval: 1m
    input_series:
      - {series: 'ack_recovery_active{instance="b"}', values: '1x40'}
      - {series: 'pulsar_ml_ReadEntriesErrors{instance="b"}', values: '0 0.1 0x9 0.1 0 0.1x9 0x15'}
    alert_rule_test:
      - {alertname: AckRecoveryConsumersCannotRead, eval_time: 6m, exp_alerts: []}
      - alertname: AckRecoveryConsumersCannotRead
        eval_time: 18m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Reads of topics keep failing; consumers may get nothing"
              runbook: docs/operations.md#ackrecoveryconsumerscannotread
      - {alertname: AckRecoveryConsumersCannotRead, eval_time: 30m, exp_alerts: []}
  - name: an operator's skip, a missing ledger, and their gaps after a restart
    interval: 1m
    input_series:
      - {series: 'ack_recovery_losses_total{instance="b",ack_recovery_cause="skip"}', values: '0x4 1x54 0x20'}
      - {series: 'ack_recovery_losses_total{instance="b",ack_recovery_cause="missing_ledger"}', values: '0x29 1x29 0x20'}
      - {series: 'ack_recovery_gaps_total{instance="b"}', values: '0x4 1x24 2x50'}
      - {series: 'process_start_time_seconds{instance="b"}', values: '0x59 3600x20'}
    alert_rule_test:
      - {alertname: AckRecoveryDataLost, eval_time: 10m, exp_alerts: []}
      - alertname: AckRecoveryDataSkipped
        eval_time: 10m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "Lost data was skipped on b"
              runbook: docs/operations.md#ackrecoverydataskipped
      - {alertname: AckRecoveryDataSkipped, eval_time: 35m, exp_alerts: []}
      - alertname: AckRecoveryDataLost
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "Data was lost, and no recovery has waited for an operator"
              runbook: docs/operations.md#ackrecoverydatalost
      - {alertname: AckRecoveryDataLost, eval_time: 65m, exp_alerts: []}
      - {alertname: AckRecoveryDataSkipped, eval_time: 65m, exp_alerts: []}
  - name: a skip on a node
    interval: 1m
    input_series:
      - series: 'ack_recovery_gaps_total{instance="b"}'
        values: '0+0x20 1+0x20'
    alert_rule_test:
      - {alertname: AckRecoveryDataSkipped, eval_time: 5m, exp_alerts: []}
      - alertname: AckRecoveryDataSkipped
        eval_time: 25m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "Lost data was skipped on b"
              runbook: docs/operations.md#ackrecoverydataskipped
      - {alertname: AckRecoveryDataSkipped, eval_time: 40m, exp_alerts: []}
  - name: a skip before the first scrape, and failed scrapes later
    interval: 1m
    input_series:
      - series: 'ack_recovery_gaps_total{instance="b"}'
        values: '1+0x20 stale _x8 1+0x20'
    alert_rule_test:
      - alertname: AckRecoveryDataSkipped
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "Lost data was skipped on b"
              runbook: docs/operations.md#ackrecoverydataskipped
      - {alertname: AckRecoveryDataSkipped, eval_time: 18m, exp_alerts: []}
      - {alertname: AckRecoveryDataSkipped, eval_time: 32m, exp_alerts: []}
      - {alertname: AckRecoveryDataSkipped, eval_time: 42m, exp_alerts: []}
  - name: the same count after a restart
    interval: 1m
    input_series:
      - series: 'ack_recovery_gaps_total{instance="b"}'
        values: '1+0x29 stale 1+0x20'
      - series: 'process_start_time_seconds{instance="b"}'
        values: '0+0x29 stale 1800+0x20'
    alert_rule_test:
      - {alertname: AckRecoveryDataSkipped, eval_time: 25m, exp_alerts: []}
      - alertname: AckRecoveryDataSkipped
        eval_time: 32m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "Lost data was skipped on b"
              runbook: docs/operations.md#ackrecoverydataskipped
      - {alertname: AckRecoveryDataSkipped, eval_time: 50m, exp_alerts: []}
  - name: the first and the second unforeseen failure
    interval: 1m
    input_series:
      - series: 'ack_recovery_failures_total{instance="b",ack_recovery_phase="recovering",ack_recovery_verdict="stop",error_type="ReplayTargetFailed"}'
        values: '_x20 1+0x20 2+0x5'
      - series: 'ack_recovery_failures_total{instance="b",ack_recovery_phase="recovering",ack_recovery_verdict="stop",error_type="LedgerLost"}'
        values: '1+1x45'
      - series: 'ack_recovery_failures_total{instance="b",ack_recovery_phase="recovering",ack_recovery_verdict="restart",error_type="ReplayTargetBusy"}'
        values: '1+1x45'
    alert_rule_test:
      - {alertname: AckRecoveryUnforeseenFailure, eval_time: 10m, exp_alerts: []}
      - alertname: AckRecoveryUnforeseenFailure
        eval_time: 25m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning, error_type: ReplayTargetFailed}
            exp_annotations:
              summary: "A recovery on b stopped with ReplayTargetFailed"
              runbook: docs/operations.md#ackrecoveryunforeseenfailure
      - {alertname: AckRecoveryUnforeseenFailure, eval_time: 39m, exp_alerts: []}
      - alertname: AckRecoveryUnforeseenFailure
        eval_time: 43m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning, error_type: ReplayTargetFailed}
            exp_annotations:
              summary: "A recovery on b stopped with ReplayTargetFailed"
              runbook: docs/operations.md#ackrecoveryunforeseenfailure
  - name: a recovery without progress
    interval: 1m
    input_series:
      - series: 'ack_recovery_recoveries{instance="b",ack_recovery_phase="opening"}'
        values: '1+0x30'
      - series: 'ack_recovery_entries_applied_total{instance="b"}'
        values: '0+0x20 5+5x9'
    alert_rule_test:
      - {alertname: AckRecoveryStuck, eval_time: 10m, exp_alerts: []}
      - alertname: AckRecoveryStuck
        eval_time: 18m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "Recoveries are pending on b, but no entries are replayed"
              runbook: docs/operations.md#ackrecoverystuck
      - {alertname: AckRecoveryStuck, eval_time: 25m, exp_alerts: []}
  - name: fast recoveries, then slow ones
    interval: 1m
    input_series:
      - series: 'ack_recovery_replay_duration_seconds_bucket{instance="b",le="300.0"}'
        values: '0+1x20 20+0x24'
      - series: 'ack_recovery_replay_duration_seconds_bucket{instance="b",le="900.0"}'
        values: '0+1x45'
      - series: 'ack_recovery_replay_duration_seconds_bucket{instance="b",le="+Inf"}'
        values: '0+1x45'
    alert_rule_test:
      - {alertname: AckRecoverySlow, eval_time: 20m, exp_alerts: []}
      - alertname: AckRecoverySlow
        eval_time: 45m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "5 % of the recoveries on b take more than 5 minutes"
              runbook: docs/operations.md#ackrecoveryslow
  - name: a long recovery
    interval: 1m
    input_series:
      - series: 'ack_recovery_replay_longest_seconds{instance="b"}'
        values: '0+60x20'
    alert_rule_test:
      - {alertname: AckRecoveryLong, eval_time: 15m, exp_alerts: []}
      - alertname: AckRecoveryLong
        eval_time: 16m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "A recovery on b has been in progress for 16m 0s"
              runbook: docs/operations.md#ackrecoverylong
  - name: a log that is not trimmed for a day
    interval: 1m
    input_series:
      - series: 'ack_recovery_untrimmable_longest_seconds{instance="b"}'
        values: '86400+60x2'
    alert_rule_test:
      - {alertname: AckRecoveryLogNotTrimmed, eval_time: 0m, exp_alerts: []}
      - alertname: AckRecoveryLogNotTrimmed
        eval_time: 1m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "A log on b could not be trimmed for 1d 0h 1m 0s"
              runbook: docs/operations.md#ackrecoverylognottrimmed
  - name: transactions that hang for ten minutes, and one that ends by itself
    interval: 1m
    input_series:
      - series: 'ack_recovery_hanging_transactions{instance="b"}'
        values: '0 2x9 0x5'
      - series: 'ack_recovery_hanging_transactions{instance="c"}'
        values: '0x3 1x3 0x8'
    alert_rule_test:
      - {alertname: AckRecoveryHangingTransactions, eval_time: 5m, exp_alerts: []}
      - alertname: AckRecoveryHangingTransactions
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical}
            exp_annotations:
              summary: "At least 2 transactions hang; consumers may get nothing"
              runbook: docs/operations.md#ackrecoveryhangingtransactions
      - {alertname: AckRecoveryHangingTransactions, eval_time: 12m, exp_alerts: []}
  - name: a coordinator that gives no answer for a quarter of an hour
    interval: 1m
    input_series:
      - series: 'ack_recovery_hanging_not_known{instance="b"}'
        values: '0 3x14 0x5'
    alert_rule_test:
      - {alertname: AckRecoveryHangingNotKnown, eval_time: 10m, exp_alerts: []}
      - alertname: AckRecoveryHangingNotKnown
        eval_time: 11m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "No coordinator answers about 3 old transactions on b"
              runbook: docs/operations.md#ackrecoveryhangingnotknown
  - name: a transaction that stays open for twenty minutes, and a series of shorter ones
    interval: 1m
    input_series:
      - series: 'ack_recovery_held_back_longest_seconds{instance="b"}'
        values: '0+60x20 0'
      - series: 'ack_recovery_held_back_longest_seconds{instance="c"}'
        values: '0+60x10 0+60x10'
    alert_rule_test:
      - {alertname: AckRecoveryTopicHeldBack, eval_time: 15m, exp_alerts: []}
      - alertname: AckRecoveryTopicHeldBack
        eval_time: 16m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "An open transaction has held back a topic on b for 16m 0s"
              runbook: docs/operations.md#ackrecoverytopicheldback
      - {alertname: AckRecoveryTopicHeldBack, eval_time: 21m, exp_alerts: []}
  - name: a check for hanging transactions that has stopped, and a slow one
    interval: 1m
    input_series:
      - series: 'ack_recovery_hanging_check_delay_seconds{instance="b"}'
        values: '0+60x15'
      - series: 'ack_recovery_hanging_check_delay_seconds{instance="c"}'
        values: '40x15'
    alert_rule_test:
      - {alertname: AckRecoveryHangingCheckStopped, eval_time: 10m, exp_alerts: []}
      - alertname: AckRecoveryHangingCheckStopped
        eval_time: 11m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "The check for hanging transactions on b is overdue by 11m 0s"
              runbook: docs/operations.md#ackrecoveryhangingcheckstopped
  - name: a broker that stays outside the cluster, and one that joins
    interval: 1m
    input_series:
      - series: 'ack_recovery_cluster_joined{instance="b"}'
        values: '0x10'
      - series: 'ack_recovery_cluster_joined{instance="c"}'
        values: '0 0 1x8'
    alert_rule_test:
      - {alertname: AckRecoveryOutsideCluster, eval_time: 4m, exp_alerts: []}
      - alertname: AckRecoveryOutsideCluster
        eval_time: 6m
        exp_alerts:
          - exp_labels: {instance: b, severity: warning}
            exp_annotations:
              summary: "b has clustering enabled, but is in no cluster"
              runbook: docs/operations.md#ackrecoveryoutsidecluster

  - interval: 1m
    input_series:
      - series: 'ack_recovery_cluster_certificate_left_seconds{instance="a"}'
        values: '2592060 2592000 2591940 31536000'
    alert_rule_test:
      - {alertname: AckRecoveryCertificateExpires, eval_time: 1m, exp_alerts: []}
      - alertname: AckRecoveryCertificateExpires
        eval_time: 2m
        exp_alerts:
          - exp_labels: {instance: a, severity: warning}
            exp_annotations:
              summary: "The cluster certificate of a expires within 30 days, or has expired"
              runbook: docs/operations.md#ackrecoverycertificateexpires
      - {alertname: AckRecoveryCertificateExpires, eval_time: 3m, exp_alerts: []}
