package io.ackrecovery.distribution;

import static io.ackrecovery.distribution.Jq.JSON;
import static io.ackrecovery.distribution.Jq.merge;
import static io.ackrecovery.distribution.Jq.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code deploy/helm-rollout.jq} makes of a StatefulSet with two pods. */
class HelmRolloutIT {

    private static final JsonNode SET = yaml("""
            kind: StatefulSet
            metadata: {name: s, uid: s, generation: 2}
            spec: {replicas: 2}
            status: {observedGeneration: 2, updateRevision: new}
            """);
    private static final String READY = "{conditions: [{type: Ready, status: 'True'}]}";
    private static final String CRASHING = "{containerStatuses: [{name: c, restartCount: 3,"
            + " state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {reason: Error, exitCode: 1, message: secret}}}]}";

    @BeforeAll
    static void needsJq() throws Exception {
        Jq.assumeInstalled();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                      | new | 0
            {}                                                      | old | 1
            metadata: {generation: 3}                               | new | 1
            spec: {replicas: 3}                                     | new | 1
            spec: {updateStrategy: {type: OnDelete}}                | old | 0
            spec: {updateStrategy: {rollingUpdate: {partition: 1}}} | old | 0
            """)
    void aRolloutEndsWhenThePodsThatItReplacesAreReady(String set, String revision, int waiting) throws Exception {
        assertThat(waiting(merge(SET, yaml(set)), pod("a", revision, READY), pod("b", "new", READY)))
                .hasSize(waiting);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {initContainerStatuses: [{state: {waiting: {reason: ErrImagePull, message: not found}}}]}   | b cannot start: ErrImagePull: not found
            {conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable, message: full}]} | b cannot start: Unschedulable: full
            {containerStatuses: [{state: {waiting: {reason: PodInitializing}}}]}                        |
            {containerStatuses: [{restartCount: 2, state: {waiting: {reason: CrashLoopBackOff}}}]}      |
            {containerStatuses: [{restartCount: 9, state: {running: {}}}]}                              |
            {initContainerStatuses: [{restartCount: 9, state: {terminated: {exitCode: 0}}}]}            |
            """)
    void aPodThatIsOnlySlowIsNoObstacle(String status, String reason) throws Exception {
        JsonNode obstacle = obstacle(pod("a", "old", READY), pod("b", "new", status));

        assertThat(obstacle.path("reason").textValue()).isEqualTo(reason);
        assertThat(obstacle.has("certain")).isFalse();
    }

    @Test
    void aContainerThatKeepsFailingEndsTheWaitAtOnce() throws Exception {
        assertThat(obstacle(pod("b", "new", CRASHING))).isEqualTo(yaml("""
                reason: 'the container c of b keeps failing: Error, exit code 1'
                look: [logs, b, --container, c]
                certain: true
                """));
    }

    @Test
    void aFailingPodOfAnEarlierStepIsNotBlamedOnThisOne() throws Exception {
        JsonNode obstacle = obstacle(pod("b", "old", CRASHING));

        assertThat(obstacle.get("cure")).isEqualTo(yaml("[delete, pod, b]"));
        assertThat(obstacle.has("certain")).isFalse();
    }

    @Test
    void aWarningCountsUntilThePodHasALaterEvent() throws Exception {
        JsonNode pending = pod("b", "new", "{phase: Pending}");
        JsonNode warning = event("b", 1, "Warning", "FailedMount");

        assertThat(obstacle(pending, warning).get("reason").asText()).isEqualTo("b cannot start: FailedMount: why");
        assertThat(obstacle(pending, event("b", 2, "Normal", "Pulling"), warning)
                        .isNull())
                .isTrue();
    }

    @Test
    void aRefusedCreationCountsOnlyWhileAPodIsMissing() throws Exception {
        JsonNode refused = event("s", 1, "Warning", "FailedCreate");

        assertThat(obstacle(pod("a", "old", READY), refused).get("reason").asText())
                .isEqualTo("why");
        assertThat(obstacle(pod("a", "old", READY), pod("b", "new", "{}"), refused)
                        .isNull())
                .isTrue();
    }

    private static JsonNode pod(String name, String revision, String status) {
        return yaml("""
                kind: Pod
                metadata: {name: %s, uid: %<s, ownerReferences: [{uid: s}], labels: {controller-revision-hash: %s}}
                status: %s
                """.formatted(name, revision, status));
    }

    private static JsonNode event(String uid, int time, String type, String reason) {
        return yaml("{kind: Event, involvedObject: {uid: %s}, lastTimestamp: '%d', type: %s, reason: %s, message: why}"
                .formatted(uid, time, type, reason));
    }

    private static JsonNode obstacle(JsonNode... objects) throws Exception {
        return waiting(SET, objects).requiredAt("/0/obstacle");
    }

    private static JsonNode waiting(JsonNode set, JsonNode... objects) throws Exception {
        JsonNode input = JSON.createArrayNode().add(set).addAll(List.of(objects));
        return Jq.result(Jq.run(input, Map.of(), List.of("--from-file", "helm-rollout.jq")));
    }
}
