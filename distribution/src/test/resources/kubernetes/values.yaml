# The operator's values in .ci/kubernetes: the smallest Pulsar with a proxy, and own entries wherever the plug-in has some.
defaultPulsarImageRepository: apachepulsar/pulsar-all
defaultPulsarImageTag: 4.0.8
# The profile "restricted", and a read-only root file system.
podSecurityContext: {runAsNonRoot: true, runAsUser: 10000}
containerSecurityContext: &restricted
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
  seccompProfile: {type: RuntimeDefault}
affinity: {anti_affinity: false}
victoria-metrics-k8s-stack: {enabled: false}
components: {autorecovery: false}
pulsar_metadata: {initTimeout: 900, waitZookeeperTimeout: 900, waitBookkeeperTimeout: 900}
# Two runs fit on a node with two cores.
initContainer:
  resources: &little {requests: {cpu: 10m}}
zookeeper:
  replicaCount: 1
  resources: *little
  podMonitor: &off {enabled: false}
  statefulsetUpgrade: *off
  # A busy node must kill no pod.
  probe: &probe {liveness: *off, readiness: {initialDelaySeconds: 5, periodSeconds: 3, timeoutSeconds: 30, failureThreshold: 20}}
  configData:
    PULSAR_GC: &fast-start -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:+ExitOnOutOfMemoryError
bookkeeper:
  replicaCount: 1
  resources: *little
  podMonitor: *off
  metadata: {initTimeout: 900}
  probe: *probe
  configData: {PULSAR_GC: *fast-start, BOOKIE_GC: *fast-start, journalMaxSizeMB: "64", journalPreAllocSizeMB: "4"}
autorecovery:
  podMonitor: *off
broker:
  replicaCount: 1
  resources: *little
  # The policy under which a failing pod stalls a rollout.
  podManagementPolicy: OrderedReady
  podMonitor: *off
  statefulsetUpgrade: *off
  probe: *probe
  # Each wait would start a JVM at every restart. At first, the broker fails until Pulsar's metadata exists.
  waitZookeeperTimeout: 0
  waitBookkeeperTimeout: 0
  configData:
    PULSAR_GC: *fast-start
    transactionCoordinatorEnabled: "true"
    brokerDeduplicationEnabled: "true"
    managedLedgerDefaultEnsembleSize: "1"
    managedLedgerDefaultWriteQuorum: "1"
    managedLedgerDefaultAckQuorum: "1"
  initContainers: &init
    - name: own
      image: apachepulsar/pulsar-all:4.0.8
      command: [touch, /own/file]
      securityContext: *restricted
      volumeMounts: [{name: own, mountPath: /own}]
  extraVolumes: &volumes
    - {name: own, emptyDir: {}}
  extraVolumeMounts: &mounts
    - {name: own, mountPath: /own}
  extraEnvs:
    - {name: OWN, value: first}
proxy:
  replicaCount: 1
  resources: *little
  podMonitor: *off
  probe: *probe
  waitZookeeperTimeout: 0
  waitBrokerTimeout: 900
  service: {type: ClusterIP}
  configData: {PULSAR_GC: *fast-start}
toolset:
  # Its shell ignores SIGTERM.
  gracePeriod: 1
  configData: {PULSAR_GC: *fast-start, ACK_RECOVERY_JAVA_OPTS: -XX:TieredStopAtLevel=1}
  initContainers: *init
  extraVolumes: *volumes
  extraVolumeMounts: *mounts
  additionalCommand: touch /own/command;
