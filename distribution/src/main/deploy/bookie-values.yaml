# Values for the chart apache/pulsar: BookKeeper's data integrity check. They restart all bookies, one at a time.
# Read docs/lost-disk.md and docs/kubernetes.md first. They work with and without the plug-in.
bookkeeper:
  configData:
    # Without the prefix, Pulsar's image ignores a setting that its bookkeeper.conf lacks.
    PULSAR_PREFIX_dataIntegrityChecking: "true"
    PULSAR_PREFIX_dataIntegrityStampMissingCookies: "true"
  # A changed ConfigMap alone restarts no pod.
  annotations:
    ack-recovery/data-integrity-check: "true"
