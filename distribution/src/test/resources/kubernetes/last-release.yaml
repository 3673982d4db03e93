# The Helm values of the last release, which HelmStepsIT upgrades and removes.
broker:
  initContainers:
    - name: ack-recovery
      image: ack-recovery-plugin:${project.version}
      command: &install-plugin
        - sh
        - -ec
        - |
          cp pulsar/lib/ack-recovery-broker-plugin-*.jar /ack-recovery-files/plugin.jar
          cp pulsar/brokerAdditionalServlet/ack-recovery.nar /ack-recovery-files/servlet.nar
          mkdir -p -m 777 /ack-recovery-files/unpacked
      resources: &resources
        requests: {cpu: 100m, memory: 256Mi}
        limits: {cpu: 100m, memory: 256Mi}
      volumeMounts: &files
        - {name: ack-recovery, mountPath: /ack-recovery-files}
  extraVolumes:
    - &volume {name: ack-recovery, emptyDir: {}}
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
    - &unpacked
      name: ack-recovery
      mountPath: /pulsar/unpacked
      subPath: unpacked
  extraEnvs:
    - name: PULSAR_PREFIX_transactionPendingAckStoreProviderClassName
      value: io.ackrecovery.pulsar.ActorPendingAckStoreProvider
    - name: PULSAR_PREFIX_transactionMetadataStoreProviderClassName
      value: io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider
    - name: PULSAR_PREFIX_transactionBufferProviderClassName
      value: io.ackrecovery.pulsar.ActorTransactionBufferProvider
    - name: PULSAR_PREFIX_additionalServletDirectory
      value: ./brokerAdditionalServlet
    - name: PULSAR_PREFIX_additionalServlets
      value: ack-recovery
    - name: PULSAR_PREFIX_narExtractionDirectory
      value: ./unpacked

toolset:
  initContainers:
    - name: ack-recovery
      image: &image ack-recovery:${project.version}
      command: *install-plugin
      resources: *resources
      volumeMounts: *files
    - name: ack-recovery-tools
      image: *image
      command:
        - sh
        - -ec
        - |
          cp pulsar/cliextensions/ack-recovery-pulsar-admin.nar /ack-recovery-files/commands.nar
          cp pulsar/cliextensions/ack-recovery-tools.sh /ack-recovery-files/commands.sh
          mkdir -p /ack-recovery-files/tools /ack-recovery-files/conf
          cp -R bin conf lib /ack-recovery-files/tools
          cp -R docs /ack-recovery-files
          printf '%s\n' '#!/bin/sh' 'exec "${0%/*}/../ack-recovery/bin/ack-recovery" "$@"' > /ack-recovery-files/command
          chmod 755 /ack-recovery-files/command
          ln -sf /tmp/broker.conf /ack-recovery-files/conf
      resources: *resources
      volumeMounts: *files
  extraVolumes:
    - *volume
  extraVolumeMounts:
    - *plugin
    - *servlet
    - *unpacked
    - name: ack-recovery
      mountPath: /pulsar/cliextensions/ack-recovery-pulsar-admin.nar
      subPath: commands.nar
      readOnly: true
    - name: ack-recovery
      mountPath: /pulsar/cliextensions/ack-recovery-tools.sh
      subPath: commands.sh
      readOnly: true
    - name: ack-recovery
      mountPath: /pulsar/ack-recovery
      subPath: tools
      readOnly: true
    - name: ack-recovery
      mountPath: /pulsar/bin/ack-recovery
      subPath: command
      readOnly: true
    - name: ack-recovery
      mountPath: /pulsar/docs
      subPath: docs
      readOnly: true
    - name: ack-recovery
      mountPath: /opt/pulsar/conf
      subPath: conf
      readOnly: true
  additionalCommand: >-
    printf '\n%s\n' customCommandFactories=ack-recovery >> conf/client.conf;
    printf '\n%s\n' 'source "$PULSAR_HOME/cliextensions/ack-recovery-tools.sh"' >> conf/pulsar_tools_env.sh;
