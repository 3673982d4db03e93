package io.ackrecovery.distribution;

import static io.ackrecovery.distribution.Jq.DEPLOY;
import static io.ackrecovery.distribution.Jq.JSON;
import static io.ackrecovery.distribution.Jq.merge;
import static io.ackrecovery.distribution.Jq.yaml;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The function of {@code deploy/helm.jq} on tables of values. Needs no Helm. */
class HelmStepsIT {

    private static final String INSTALL = "install plugin:2 tools:2";
    private static final String CHART = """
            bookkeeper: {replicaCount: 4}
            broker: {initContainers: [], extraVolumes: [], extraVolumeMounts: [], extraEnvs: []}
            toolset: {initContainers: [], extraVolumes: [], extraVolumeMounts: [], additionalCommand: ""}
            """;

    @BeforeAll
    static void needsJq() throws Exception {
        Jq.assumeInstalled();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{}",
                "broker: {initContainers: [{name: own}], extraVolumes: [{name: ack-recovery-own}], extraEnvs: [{name: A, valueFrom: {}}]}",
                "toolset: {initContainers: [{name: own}], extraVolumeMounts: [{name: own, mountPath: /pulsar/docs}]}",
                "toolset: {additionalCommand: 'update-ca-certificates # without a semicolon'}",
                "toolset: {configData: {PULSAR_PREFIX_customCommandFactories: own}}",
                "broker: {configData: {PULSAR_PREFIX_additionalServlets: own, PULSAR_PREFIX_additionalServletDirectory: /own}}",
                "broker: {configData: {transactionBufferProviderClassName: org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider}}",
                "broker: {extraEnvs: [{name: PULSAR_PREFIX_additionalServlets, value: 'a,b'},"
                        + " {name: PULSAR_PREFIX_additionalServletDirectory, value: ./brokerAdditionalServlet}]}",
                "broker: {extraEnvs: [{name: additionalServlets, value: own}, {name: additionalServletDirectory, value: own}]}",
                "broker: {extraEnvs: [{name: PULSAR_PREFIX_narExtractionDirectory, value: /own}]}",
                "broker: {extraEnvs: [{name: PULSAR_PREFIX_narExtractionDirectory, value: ./unpacked}],"
                        + " extraVolumeMounts: [{name: own, mountPath: /pulsar/unpacked}]}",
            })
    void eachStepCanBeRepeatedAndARemovalLeavesTheOperatorsValues(String own) throws Exception {
        JsonNode stock = merge(yaml(CHART), yaml(own));
        assertThat(changes(stock, "remove")).isEmpty();

        JsonNode values = stock;
        for (String step : List.of(INSTALL, "set ackRecoveryA=1", "cluster", "install plugin:3 tools:3", "remove")) {
            JsonNode changes = changes(values, step);
            assertThat(changes.fieldNames()).toIterable().as(step).isNotEmpty().isSubsetOf("broker", "toolset");
            assertThat(changes.findValues("configData")).isEmpty();
            values = merge(values, changes);
            assertThat(changes(values, step)).as("second %s", step).isEmpty();
            for (JsonNode mounts : values.findValues("extraVolumeMounts")) {
                assertThat(mounts.findValuesAsText("mountPath")).doesNotHaveDuplicates();
            }
            assertThat(values.at("/broker/extraEnvs").findValuesAsText("name")).doesNotHaveDuplicates();
        }

        assertThat(values).isEqualTo(stock);
    }

    @ParameterizedTest
    @CsvSource({
        "broker, initContainers",
        "broker, extraVolumes",
        "broker, extraVolumeMounts",
        "broker, extraEnvs",
        "toolset, initContainers",
        "toolset, extraVolumes",
        "toolset, extraVolumeMounts"
    })
    void anEntryThatTheOperatorAddsLaterStays(String pod, String list) throws Exception {
        JsonNode stock = yaml(CHART);
        JsonNode installed = after(stock, INSTALL);
        for (JsonNode values : List.of(stock, installed)) {
            values.get(pod).withArrayProperty(list).addObject().put("name", "own");
        }

        assertThat(changes(installed, INSTALL)).isEmpty();
        assertThat(after(installed, "remove")).isEqualTo(stock);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                                 | ack-recovery                                   | /pulsar/brokerAdditionalServlet
            extraEnvs: [{name: PULSAR_PREFIX_additionalServlets, value: own}]  | own,ack-recovery                               | /pulsar/brokerAdditionalServlet
            configData: {PULSAR_PREFIX_additionalServlets: own}                | $(PULSAR_PREFIX_additionalServlets),ack-recovery | /pulsar/brokerAdditionalServlet
            configData: {PULSAR_PREFIX_additionalServletDirectory: /own/}      | ack-recovery                                   | /own
            extraEnvs: [{name: additionalServletDirectory, value: ./own}]      | ack-recovery                                   | /pulsar/own
            """)
    void theServletJoinsThoseOfTheOperator(String broker, String servlets, String directory) throws Exception {
        JsonNode values = after(merge(yaml(CHART), yaml("broker:\n  " + broker)), INSTALL);

        assertThat(values.at("/broker/extraEnvs")).contains(variable("additionalServlets", servlets));
        assertThat(values.findValuesAsText("mountPath"))
                .filteredOn(path -> path.endsWith("/ack-recovery.nar"))
                .containsExactly(directory + "/ack-recovery.nar", directory + "/ack-recovery.nar");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "broker: {configData: {PULSAR_PREFIX_additionalServlets: own}}",
                "broker: {configData: {PULSAR_PREFIX_additionalServletDirectory: /own}}",
                "toolset: {configData: {PULSAR_PREFIX_customCommandFactories: own}}"
            })
    void aRepeatedInstallationFollowsWhatTheOperatorHasAdded(String own) throws Exception {
        JsonNode expected = after(merge(yaml(CHART), yaml(own)), INSTALL);

        JsonNode repeated = after(merge(after(yaml(CHART), INSTALL), yaml(own)), INSTALL);

        assertThat(repeated.get("broker")).isEqualTo(expected.get("broker"));
        assertThat(repeated.at("/toolset/additionalCommand").asText().split("; ?"))
                .containsExactlyInAnyOrder(
                        expected.at("/toolset/additionalCommand").asText().split("; ?"));
    }

    @Test
    void aRepeatedInstallationForgetsTheOperatorsLastServlet() throws Exception {
        JsonNode values = after(merge(yaml(CHART), yaml("broker: {configData: {additionalServlets: own}}")), INSTALL);
        values.withObjectProperty("broker").remove("configData");

        assertThat(after(values, INSTALL)).isEqualTo(after(yaml(CHART), INSTALL));
    }

    @Test
    void aCommandThatWouldHideOurExtensionIsRefused() throws Exception {
        Ran ran = jq(
                merge(
                        yaml(CHART),
                        yaml("toolset: {additionalCommand: 'echo customCommandFactories=own >> conf/client.conf;'}")),
                INSTALL);

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.output()).contains("move that list");
    }

    @Test
    void theValuesOfTheLastReleaseAreUpgradedAndRemoved() throws Exception {
        JsonNode last = merge(yaml(CHART), yaml(released()));

        assertThat(after(last, INSTALL)).isEqualTo(after(yaml(CHART), INSTALL));
        assertThat(after(last, "remove")).isEqualTo(yaml(CHART));
    }

    @Test
    void whatTheOperatorHasMergedIntoTheValuesOfTheLastReleaseStays() throws Exception {
        JsonNode last = merge(
                yaml(CHART),
                yaml(released()
                        .replace("value: ack-recovery\n", "value: ack-recovery, own\n")
                        .replace("Factories=ack-recovery", "Factories=own,ack-recovery")
                        .replace(
                                "      command: &install",
                                "      securityContext: {runAsUser: 7}\n      command: &install")
                        .replaceFirst(".*transactionBufferProviderClassName\n.*\n", "")));

        JsonNode upgraded = after(last, INSTALL);
        JsonNode removed = after(upgraded, "remove");

        assertThat(upgraded.at("/broker/initContainers/0/securityContext")).isEqualTo(yaml("runAsUser: 7"));
        assertThat(upgraded.toString()).doesNotContain("transactionBufferProvider");
        assertThat(removed.at("/broker/extraEnvs"))
                .containsExactly(
                        variable("additionalServletDirectory", "./brokerAdditionalServlet"),
                        variable("additionalServlets", "own"));
        assertThat(removed.at("/toolset/additionalCommand").asText())
                .isEqualToIgnoringWhitespace("printf '\\n%s\\n' customCommandFactories=own >> conf/client.conf;");
    }

    @Test
    void aSettingIsReplacedAndDeleted() throws Exception {
        JsonNode installed = after(yaml(CHART), INSTALL);

        JsonNode set = after(installed, "set ackRecoveryA=1 ackRecoveryB= ackRecoveryA=x=y-");

        assertThat(set.at("/broker/extraEnvs"))
                .endsWith(variable("ackRecoveryA", "x=y-"), variable("ackRecoveryB", ""));
        assertThat(after(set, "set ackRecoveryA- ackRecoveryB-")).isEqualTo(installed);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                                      | set ackRecoveryA=1  | install it first
            {}                                                                      | cluster             | install it first
            {}                                                                      | install a b other=1 | is neither
            configData: {transactionBufferProviderClassName: io.ackrecovery.A}      | remove              | move that setting
            configData: {PULSAR_PREFIX_additionalServlets: ack-recovery}            | remove              | move that setting
            extraEnvs: [{name: PULSAR_PREFIX_transactionBufferProviderClassName}]   | install a b         | delete that entry
            configData: {transactionBufferProviderClassName: org.example.Own}       | install a b         | another provider
            extraEnvs: [{name: PULSAR_PREFIX_additionalServlets, valueFrom: {}}]    | install a b         | instead of valueFrom
            """)
    void aStepThatCannotBeRightIsRefused(String broker, String step, String reason) throws Exception {
        Ran ran = jq(merge(yaml(CHART), yaml("broker:\n  " + broker)), step);

        assertThat(ran.code()).isEqualTo(1);
        assertThat(ran.output()).startsWith("helm.sh: ").contains(reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                                                                                       | true  | true
            podSecurityContext: {runAsUser: 0}                                                       | false | false
            broker: {securityContext: {runAsUser: 0}}                                                | false | true
            {podSecurityContext: {runAsUser: 0}, toolset: {securityContext: {runAsUser: 10000}}}     | false | true
            """)
    void ourContainersAreRestrictedAndStillStartInAPodOfRoot(String own, boolean broker, boolean toolset)
            throws Exception {
        JsonNode values = after(merge(yaml(CHART), yaml(own)), INSTALL);

        JsonNode restricted = yaml("""
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
                readOnlyRootFilesystem: true
                seccompProfile: {type: RuntimeDefault}
                """);
        Map.of("broker", broker, "toolset", toolset)
                .forEach((pod, nonRoot) -> assertThat(values.get(pod).get("initContainers"))
                        .extracting(container -> container.get("securityContext"))
                        .containsOnly(merge(restricted, yaml(nonRoot ? "runAsNonRoot: true" : "{}"))));
    }

    private static String released() throws IOException {
        return Files.readString(Path.of("src/test/resources/kubernetes/last-release.yaml"));
    }

    private static JsonNode variable(String setting, String value) {
        return JSON.createObjectNode().put("name", "PULSAR_PREFIX_" + setting).put("value", value);
    }

    private static JsonNode after(JsonNode values, String step) throws Exception {
        return merge(values, changes(values, step));
    }

    private static JsonNode changes(JsonNode values, String step) throws Exception {
        return Jq.result(jq(values, step));
    }

    private static Ran jq(JsonNode values, String step) throws Exception {
        return Jq.run(
                values,
                Map.of(
                        "plugin", yaml(Files.readString(DEPLOY.resolve("pulsar-values.yaml"))),
                        "cluster", yaml(Files.readString(DEPLOY.resolve("cluster-values.yaml")))),
                List.of(("--from-file helm.jq --args " + step).split(" ")));
    }
}
