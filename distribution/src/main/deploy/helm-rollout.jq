# Says how far the rollout of helm.sh is. The input is an array of StatefulSets, their pods, and events.
# The output has one object for each StatefulSet that is not done. Its "obstacle" is what stops it now, if anything does.

def is_ready: .metadata.deletionTimestamp == null and any(.status.conditions[]?; .type == "Ready" and .status == "True");

def last_event($events):
  .metadata.uid as $uid | $events | map(select(.involvedObject.uid == $uid)) | max_by([.lastTimestamp // .eventTime, .type]);

def containers: (.status.initContainerStatuses[]? | select(.state.terminated.exitCode != 0)), .status.containerStatuses[]?;

# A container can fail once or twice while it waits for another server. Its log can hold secrets, so it is only named.
def crash:
  .metadata.name as $pod
  | containers
  | select(.restartCount >= 3 and .state.running == null)
  | (.state.terminated // .lastState.terminated) as $ended
  | {
      reason: "the container \(.name) of \($pod) keeps failing: \($ended.reason), exit code \($ended.exitCode)",
      look: ["logs", $pod, "--container", .name],
      certain: true
    };

def hindrance($events):
  .metadata.name as $pod
  | ((containers | .state.waiting | values | select(.reason | IN("ContainerCreating", "PodInitializing", "CrashLoopBackOff") | not)),
      (.status.conditions[]? | select(.type == "PodScheduled" and .status == "False")),
      (select(.status.phase == "Pending") | last_event($events) | select(.type == "Warning" and .reason != "BackOff")))
  | {reason: "\($pod) cannot start: \(.reason): \(.message)", look: ["describe", "pod", $pod]};

# Under the policy OrderedReady, a StatefulSet replaces no pod while one is not ready, not even that pod.
def earlier_failure($events):
  select(any(containers; .restartCount > 0) or any(hindrance($events); true))
  | {reason: "\(.metadata.name) fails with the settings from before this step, and Kubernetes does not replace it", cure: ["delete", "pod", .metadata.name]};

map(select(.kind == "Event")) as $events
| map(select(.kind == "Pod")) as $all
| map(
    select(.kind == "StatefulSet" and .spec.updateStrategy.type != "OnDelete")
    | . as $set
    | def is_updated: .metadata.labels["controller-revision-hash"] == $set.status.updateRevision;
      ($all | map(select(any(.metadata.ownerReferences[]?; .uid == $set.metadata.uid)))) as $pods
    | ($pods | map(select(is_ready and is_updated)) | length) as $done
    | ($pods | map(select(is_ready | not))) as $unready
    | (.status.observedGeneration == .metadata.generation) as $seen
    | select($seen and $done >= .spec.replicas - (.spec.updateStrategy.rollingUpdate.partition // 0)
        and ($pods | length) - ($unready | length) >= .spec.replicas | not)
    | {
        progress: "\(.metadata.name): \(if $seen then $done else 0 end) of \(.spec.replicas) new pods are ready",
        obstacle: [
          select($seen)
          | ($unready[] | select(.metadata.deletionTimestamp == null)
              | if is_updated then crash, hindrance($events) else earlier_failure($events) end),
            (select($unready == [] and ($pods | length) < .spec.replicas)
              | last_event($events | map(select(.reason == "FailedCreate"))) | values
              | {reason: .message, look: ["describe", "statefulset", $set.metadata.name]})
        ][0],
        warnings: [$unready[] | .metadata.name as $pod | last_event($events) | select(.type == "Warning") | "\($pod): \(.message)"]
      })
