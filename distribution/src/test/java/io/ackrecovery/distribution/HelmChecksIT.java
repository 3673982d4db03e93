package io.ackrecovery.distribution;

import static io.ackrecovery.distribution.Jq.JSON;
import static io.ackrecovery.distribution.Jq.merge;
import static io.ackrecovery.distribution.Jq.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The decisions of {@code deploy/helm-checks.jq}, on tables of objects. */
class HelmChecksIT {

    private static final JsonNode VALUES = yaml("""
            broker: {component: broker, replicaCount: 3}
            bookkeeper: {component: bookie, replicaCount: 4}
            oxia: {component: oxia}
            initialize: false
            """);
    private static final String RESTARTED = "kubectl.kubernetes.io/restartedAt";

    @BeforeAll
    static void needsJq() throws Exception {
        Jq.assumeInstalled();
    }

    /** Each object is the field {@code spec} of a StatefulSet. The step does not change its manifest. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # component | manifest              | live                          | predicted                | effect
            bookie      | {replicas: 4}         | {replicas: 4, a: default}     | {replicas: 4, a: default} |
            bookie      | {replicas: 4}         | {replicas: 5}                 | {replicas: 4}            | would go from 5 to 4 pods
            bookie      | {replicas: 4}         | {replicas: 0}                 | {replicas: 4}            | would go from 0 to 4 pods
            broker      | {}                    | {replicas: 7}                 | {replicas: 7}            |
            bookie      | {cpu: 0.5}            | {cpu: 500m}                   | {cpu: 500m}              |
            bookie      | {cpu: 0.5}            | {cpu: '2'}                    | {cpu: 500m}              | would get another spec.cpu
            bookie      | {a: {}}               | {a: {stamp: 1}}               | {a: {stamp: 2, added: 1}} |
            bookie      | {a: null}             | {a: {own: 1}}                 | {}                       | would lose spec.a.own
            bookie      | {a: null}             | {a: {own: 1}}                 | {a: {own: default}}      | would get another spec.a.own
            bookie      | {a: [{key: b}]}       | {a: [{key: b}, {key: own}]}   | {a: [{key: b}]}          | would get another spec.a
            broker      | {a: [{name: b, c: 1}]} | {a: [{name: b, c: 2}]}       | {a: [{name: b, c: 1}]}   | would get another spec.a.b.c
            broker      | {a: [{name: b}]}      | {}                            | {a: [{name: b}]}         | would get another spec.a.b.name
            broker      | {a: [{name: ack-recovery, c: 1}]} | {a: [{name: ack-recovery, c: 2}]} | {a: [{name: ack-recovery, c: 1}]} |
            broker      | {a: null}             | {a: {kubectl.kubernetes.io/restartedAt: x}} | {}         |
            bookie      | {a: null}             | {a: {kubectl.kubernetes.io/restartedAt: x}} | {}         | would lose spec.a.kubectl.kubernetes.io/restartedAt
            """)
    void onlyWhatHelmWouldUndoIsASideEffect(
            String component, String manifest, String live, String predicted, String effect) throws Exception {
        JsonNode effects = effects(
                set(component, manifest),
                set(component, manifest),
                set(component, live),
                set(component, live),
                set(component, predicted));

        assertThat(effects.findValuesAsText("text"))
                .isEqualTo(effect == null ? List.of() : List.of("StatefulSet/s " + effect));
    }

    @ParameterizedTest
    @CsvSource({"stock, 0", "edited, 1"})
    void theStepReplacesACommandOnlyIfItIsThatOfTheRelease(String command, int effects) throws Exception {
        JsonNode planned = set("broker", "{args: [ours]}");
        JsonNode live = set("broker", "{args: [%s]}".formatted(command));

        assertThat(effects(set("broker", "{args: [stock]}"), planned, live, live, planned))
                .hasSize(effects);
    }

    /** The chart renders an empty list as null, so Helm 3 deletes all entries together with our last one. */
    @Test
    void anEntryThatOnlyTheStepWouldDeleteGetsAPatchAsItsCure() throws Exception {
        String spec = "{template: {spec: {volumes: %s, containers: [{name: c, env: %<s}]}}}";
        JsonNode deployed = set("broker", spec.formatted("[{name: ack-recovery}]"));
        JsonNode live = set("broker", spec.formatted("[{name: ack-recovery}, {name: own, value: secret}]"));
        JsonNode planned = set("broker", spec.formatted("null"));

        JsonNode effects = effects(deployed, planned, live, live, planned);

        assertThat(effects.findValuesAsText("text"))
                .containsExactlyInAnyOrder("StatefulSet/s has own in env", "StatefulSet/s has own in volumes");
        assertThat(check("$effects | map(.stray) | deletion", Map.of("effects", effects)))
                .isEqualTo(yaml("spec: " + spec.formatted("[{name: own, $patch: delete}]")));
    }

    @Test
    void anAutoscalerThatActsDuringTheCheckIsNoSideEffect() throws Exception {
        JsonNode planned = set("broker", "{a: null}");
        JsonNode earlier = set("broker", "{a: {replicas: 3}}");
        JsonNode later = set("broker", "{a: {replicas: 5}}");

        assertThat(effects(planned, planned, earlier, later, earlier)).isEmpty();
        assertThat(effects(planned, planned, earlier, later, later)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"bookie, bookkeeper.replicaCount=5", "oxia-server, oxia.server.replicas=5", "of-a-subchart,"})
    void theCureNamesTheValueOfAScaledSet(String component, String value) throws Exception {
        JsonNode planned = set(component, "{replicas: 4}");
        JsonNode live = set(component, "{replicas: 5}");

        assertThat(effects(planned, planned, live, live, planned))
                .singleElement()
                .satisfies(effect -> assertThat(effect.path("set").textValue()).isEqualTo(value));
    }

    @Test
    void aChangedSecretIsNamedWithoutItsValues() throws Exception {
        String secret = "{kind: Secret, metadata: {name: s, namespace: n}, %s}";
        JsonNode planned = yaml(secret.formatted("stringData: {token: old}"));
        JsonNode live = yaml(secret.formatted("data: {token: bmV3}"));

        assertThat(effects(planned, planned, live, live, yaml(secret.formatted("data: {token: b2xk}"))))
                .isEqualTo(yaml("[{text: Secret/s would get another data.token}]"));
    }

    @Test
    void anObjectThatIsGoneIsASideEffect() throws Exception {
        JsonNode planned = set("bookie", "{}");
        JsonNode elsewhere = merge(planned, yaml("metadata: {namespace: other}"));

        assertThat(effects(planned, planned, elsewhere, elsewhere, elsewhere).findValuesAsText("text"))
                .containsExactly("StatefulSet/s is missing, and would be created");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bookie | null           | false | true
            bookie | null           | true  | false
            bookie | {own: a}       | false | false
            bookie | {MARK: before} | false | true
            bookie | {MARK: before} | true  | true
            bookie | {MARK: now}    | false | false
            broker | null           | false | false
            """)
    void theMarkOfARestartIsKeptIfHelmWouldResetIt(
            String component, String annotations, boolean serverSide, boolean kept) throws Exception {
        String spec = "{template: {metadata: {annotations: %s}}}";
        JsonNode deployed = set(component, spec.formatted(annotations.replace("MARK", RESTARTED)));
        JsonNode live = set(component, spec.formatted("{%s: now}".formatted(RESTARTED)));

        assertThat(check(
                        "[$deployed] | kept_restarts([$live]; $values; %s)".formatted(serverSide),
                        Map.of("deployed", deployed, "live", live)))
                .isEqualTo(yaml(kept ? "bookkeeper: {annotations: {%s: now}}".formatted(RESTARTED) : "{}"));
    }

    @Test
    void aPatchDeletesOnlyWhatTheStepRemoves() throws Exception {
        String spec = "{template: {spec: {initContainers: [%s], containers: [{name: c, env: [%<s]}]}}}";
        JsonNode deployed = set("broker", spec.formatted("{name: own}, {name: ours}"));

        assertThat(check(
                        "[$planned] | patches([$deployed]; [$deployed])",
                        Map.of("deployed", deployed, "planned", set("broker", spec.formatted("{name: own}")))))
                .isEqualTo(set("broker", spec.formatted("{name: own}, {name: ours, $patch: delete}")));
    }

    @ParameterizedTest
    @CsvSource({"v1, 1", "rbac.authorization.k8s.io/v1, 1", "cert-manager.io/v1, 0", "gateway.networking.k8s.io/v1, 0"})
    void aCustomResourceGetsNoPatch(String apiVersion, int patches) throws Exception {
        JsonNode planned = yaml("{apiVersion: %s, kind: K, metadata: {name: s}, a: 1}".formatted(apiVersion));

        assertThat(check("[[$planned] | patches([$planned]; [$planned | .a = 2])]", Map.of("planned", planned)))
                .hasSize(patches);
    }

    /** Two pods run, each with 1 GiB and half a core. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            requested: pods=1, used: pods=9, limited: pods=9                                                     | true
            requested: pods=1, used: pods=9, limited: pods=8                                                     | false
            requested: requests.memory=1Gi, used: requests.memory=4Gi, limited: requests.memory=4096Mi           | true
            requested: memory=1280Mi, used: memory=4Gi, limited: memory=4608Mi                                   | true
            requested: memory=1280Mi, used: memory=4Gi, limited: memory=4607Mi                                   | false
            requested: cpu=500m,pods=1, used: cpu=2,pods=9, limited: cpu=2,pods=9                                | true
            requested: limits.cpu=100m,pods=1, used: limits.cpu=2,pods=9, limited: limits.cpu=2,pods=9           | false
            violates PodSecurity                                                                                 | false
            """)
    void aQuotaMustHoldTheNewPodsInsteadOfTheOldOnes(String refusal, boolean fits) throws Exception {
        JsonNode pod = yaml("""
                spec:
                  initContainers: [{resources: {requests: {cpu: 100m, memory: 1Gi}}}]
                  containers: [{resources: {requests: {cpu: 500m, memory: 512Mi}}}, {}]
                """);
        JsonNode error = JSON.valueToTree("pods \"p\" is forbidden: exceeded quota: q, " + refusal + "\n");

        assertThat(check("$error | fits_quota([$pod, $pod])", Map.of("error", error, "pod", pod))
                        .asBoolean())
                .isEqualTo(fits);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            4.0.8  | []
            4.0.14 | []
            5.0.0  | []
            3.3.9  | [4.0.8]
            4.0.7  | [4.0.8]
            4.1.3  | [4.2.4]
            5.0.0-M1 | [5.0.0]
            5.1.0  | ['']
            """)
    void anUnsupportedPulsarGetsTheNextSupportedOne(String version, String instead) throws Exception {
        assertThat(check(
                        "[$version | supported_instead($oldest)]",
                        Map.of("version", JSON.valueToTree(version), "oldest", yaml("4.0.8, 4.2.4 or 5.0.0"))))
                .isEqualTo(yaml(instead));
    }

    private static JsonNode set(String component, String spec) {
        return yaml(
                "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: s, namespace: n, labels: {component: %s}}, spec: %s}"
                        .formatted(component, spec));
    }

    private static JsonNode effects(
            JsonNode deployed, JsonNode planned, JsonNode earlier, JsonNode later, JsonNode predicted)
            throws Exception {
        return check(
                "[$planned] | side_effects([$deployed]; [$predicted]; [$earlier]; [$later]; $values)",
                Map.of(
                        "deployed",
                        deployed,
                        "planned",
                        planned,
                        "earlier",
                        earlier,
                        "later",
                        later,
                        "predicted",
                        predicted));
    }

    private static JsonNode check(String expression, Map<String, JsonNode> variables) throws Exception {
        Map<String, JsonNode> all = new HashMap<>(variables);
        all.put("values", VALUES);
        return Jq.result(Jq.run(JSON.nullNode(), all, List.of("include \"helm-checks\"; " + expression)));
    }
}
