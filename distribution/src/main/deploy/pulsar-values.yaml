# Values for the chart apache/pulsar: the plug-in for the brokers, and the tools for the toolset pod.
# helm.sh merges them into the values of a release: read docs/kubernetes.md. Do not pass this file to Helm, because its
# lists and strings would replace yours.
#
# All of this is part of a pod, so a pod has the settings only together with the files. Move nothing to configData:
# old pods read that too, and cannot start with these providers.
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
      # Equal requests and limits keep a pod in the class Guaranteed.
      resources: &resources
        requests: {cpu: 100m, memory: 256Mi}
        limits: {cpu: 100m, memory: 256Mi}
      # The profile "restricted". If the pod runs as root, leave out runAsNonRoot.
      securityContext: &restricted
        allowPrivilegeEscalation: false
        capabilities: {drop: [ALL]}
        readOnlyRootFilesystem: true
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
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
    - &unpacked
      name: ack-recovery
      mountPath: /pulsar/unpacked
      subPath: unpacked
  # Without the prefix, Pulsar's image ignores a setting that its broker.conf lacks.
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
    # "ack-recovery check" needs the plug-in and the servlet.
    - name: ack-recovery
      image: &image ack-recovery:${project.version}
      command: *install-plugin
      resources: *resources
      securityContext: *restricted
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
      securityContext: *restricted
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
    # Findings and the manual name bin/ack-recovery, the pages in docs, and /opt/pulsar/conf/broker.conf.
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
  # The toolset has no extraEnvs. The chart takes only one line here.
  additionalCommand: >-
    printf '\n%s\n' customCommandFactories=ack-recovery >> conf/client.conf;
    printf '\n%s\n' 'source "$PULSAR_HOME/cliextensions/ack-recovery-tools.sh"' >> conf/pulsar_tools_env.sh;
