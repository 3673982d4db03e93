# Values for the chart apache/pulsar: the plug-in for the brokers, and the tools for the toolset pod.
# Read docs/kubernetes.md first. Without --version, Helm upgrades all of Pulsar.
#   helm upgrade RELEASE apache/pulsar --version CHART_VERSION --reset-values -f own-values.yaml -f pulsar-values.yaml
# Helm replaces lists: if your own values have initContainers, extraVolumes or extraVolumeMounts for the broker or the
# toolset, repeat their entries here.
broker:
  restartPodsOnConfigMapChange: true
  initContainers:
    - &install-plugin
      name: ack-recovery
      # Put the name of your image here. The toolset uses it too.
      image: &image ack-recovery:${project.version}
      command:
        - sh
        - -ec
        - |
          cp pulsar/lib/ack-recovery-broker-plugin-*.jar /ack-recovery-files/plugin.jar
          cp pulsar/brokerAdditionalServlet/ack-recovery.nar /ack-recovery-files/servlet.nar
      volumeMounts: &files
        - {name: ack-recovery, mountPath: /ack-recovery-files}
  extraVolumes:
    - &volume {name: ack-recovery, emptyDir: {}}
  # Single files, so that the other contents of Pulsar's folders stay visible.
  extraVolumeMounts:
    - &plugin
      name: ack-recovery
      mountPath: /pulsar/lib/ack-recovery-broker-plugin.jar
      subPath: plugin.jar
      readOnly: true
    - &servlet
      name: ack-recovery
      mountPath: /pulsar/brokerAdditionalServlet/ack-recovery.nar
      subPath: servlet.nar
      readOnly: true
  configData:
    # Without the prefix, Pulsar's image ignores a setting that its broker.conf lacks.
    PULSAR_PREFIX_transactionPendingAckStoreProviderClassName: io.ackrecovery.pulsar.ActorPendingAckStoreProvider
    PULSAR_PREFIX_transactionMetadataStoreProviderClassName: io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider
    PULSAR_PREFIX_transactionBufferProviderClassName: io.ackrecovery.pulsar.ActorTransactionBufferProvider
    PULSAR_PREFIX_additionalServletDirectory: ./brokerAdditionalServlet
    PULSAR_PREFIX_additionalServlets: ack-recovery

toolset:
  restartPodsOnConfigMapChange: true
  initContainers:
    # "ack-recovery check" needs the plug-in and the servlet.
    - *install-plugin
    - name: ack-recovery-tools
      image: *image
      command:
        - sh
        - -ec
        - |
          cp pulsar/cliextensions/ack-recovery-pulsar-admin.nar /ack-recovery-files/commands.nar
          mkdir -p /ack-recovery-files/tools
          cp -R bin conf lib /ack-recovery-files/tools
      volumeMounts: *files
  extraVolumes:
    - *volume
  extraVolumeMounts:
    - *plugin
    - *servlet
    - name: ack-recovery
      mountPath: /pulsar/cliextensions/ack-recovery-pulsar-admin.nar
      subPath: commands.nar
      readOnly: true
    - name: ack-recovery
      mountPath: /pulsar/ack-recovery
      subPath: tools
      readOnly: true
  configData:
    PULSAR_PREFIX_customCommandFactories: ack-recovery
