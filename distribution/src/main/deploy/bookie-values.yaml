# Deprecated: a new installation does not need these values for the chart apache/pulsar, and they run nothing.
# They undo the files of 1.3.0 and 1.4.0, which can lose messages, also under "helm upgrade --reuse-values".
# That restarts all bookies, one at a time. Read docs/upgrading.md#from-140 first.
bookkeeper:
  additionalCommand: ""
  configData:
    ACK_RECOVERY_BEFORE_BOOKIE: ""
    # Pulsar's defaults, with which an empty bookie refuses to start while the metadata store has its cookie.
    PULSAR_PREFIX_dataIntegrityChecking: "false"
    PULSAR_PREFIX_dataIntegrityStampMissingCookies: "false"
