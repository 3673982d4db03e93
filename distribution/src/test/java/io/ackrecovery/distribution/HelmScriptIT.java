package io.ackrecovery.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The refusals of {@code deploy/helm.sh}, with a stub for Helm and kubectl. {@code .ci/kubernetes} has the real ones. */
class HelmScriptIT {

    private static final String STUB = """
            brokers() {
              echo '{"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "b", "namespace": "n",
                "labels": {"component": "broker"}}, "spec": {"replicas": '$1', "template": {"spec": {"containers":
                [{"name": "b", "image": "'${IMAGE:-pulsar:4.0.8}'"}]}}}}' | jq -c .
            }
            [ "$1" != --namespace ] || shift 2
            case "$*" in
              'get metadata'*) echo '{"name": "r", "chart": "'${NAME:-pulsar}'", "status": "'${STATUS:-deployed}'",
                "version": "'${VERSION:-4.8.0}'", "namespace": "n", "applyMethod": "'$METHOD'"}' ;;
              'get values'*) echo '{"toolset": {},
                "broker": {"component": "broker", "replicaCount": 3, "initContainers": [{"name": "ack-recovery"}]}}' ;;
              'show chart'*) echo 'version: 4.8.0' ;;
              template*) echo '{"broker": {"extraEnvs": []}}' ;;
              'get manifest'*) brokers ${DEPLOYED:-3} ;;
              upgrade*--dry-run*) brokers 3 | jq '{manifest: tojson}' ;;
              upgrade*) echo "$*" > upgraded ;;
              'label --local'*) cat ;;
              'get --filename'*) cat > /dev/null; brokers ${LIVE:-3} ;;
              patch*--dry-run=server* | apply*--dry-run=server*)
                [ "$1" = patch ] || cat > /dev/null
                [ -z "$INVALID" ] || { echo 'The request is invalid: Invalid value: "{a: hunter2}": too long' >&2; exit 1; }
                brokers 3 ;;
              'get pods'*) echo '{"items": [{"metadata": {"name": "b-0"}, "spec": {"containers": [{"name": "b",
                "image": "'${IMAGE:-pulsar:4.0.8}'"}]}, "status": {"containerStatuses": [{"name": "b", "state": {"running": {}}}]}}]}' ;;
              'exec b-0'*) [ -n "$JAR" ] && echo org.apache.pulsar-pulsar-broker-$JAR.jar ;;
              'auth can-i'*) echo ${MAY:-yes} ;;
              create*--dry-run=server*) [ -z "$POLICY" ] || { echo "violates $POLICY" >&2; exit 1; } ;;
              'get statefulsets'* | 'get events'*) echo '{"items": []}' ;;
              *) echo "unexpected $*" >&2; exit 9 ;;
            esac
            """;

    @TempDir
    private Path folder;

    @BeforeAll
    static void needsJq() throws Exception {
        Jq.assumeInstalled();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            STATUS=failed              | remove                     | the last revision of r is failed
            STATUS=pending-upgrade     | remove                     | the last revision of r is pending-upgrade
            VERSION=4.6.1              | remove                     | r has the chart 4.6.1
            DEPLOYED=2                 | remove                     | renders other objects than r has
            NAME=other                 | remove                     | not a release of the chart pulsar
            LIVE=5                     | remove                     | --reuse-values --history-max 0 --set broker.replicaCount=5
            LIVE=5 METHOD=ssa          | remove                     | --force-conflicts --set broker.replicaCount=5
            LIVE=5 JAR=4.0.7           | set ackRecoveryA=1         | would go from 5 to 3 pods
            INVALID=yes                | set ackRecoveryA=hunter2   | Invalid value: (hidden): too long
            INVALID=yes METHOD=ssa     | remove                     | Invalid value: (hidden): too long
            POLICY=PodSecurity         | remove                     | violates PodSecurity
            JAR=4.0.7                  | set ackRecoveryA=1         | --set-string defaultPulsarImageTag=4.0.8
            IMAGE=host:5000/own:4.1.3  | set ackRecoveryA=1         | has Pulsar 4.1.3
            JAR=5.0.0-M1               | set ackRecoveryA=1         | has Pulsar 5.0.0-M1
            JAR=99.0.0                 | set ackRecoveryA=1         | Use a later release of Ack Recovery
            METHOD=csa                 | set ackrecoveryA=hunter2   | ackrecoveryA=...' is neither
            """)
    void aRefusalChangesNothingAndShowsNoSecret(String cluster, String step, String reason) throws Exception {
        Ran ran = script(cluster, step);

        assertThat(ran.output()).contains(reason).doesNotContain("unexpected", "hunter2");
        assertThat(ran.code()).isEqualTo(1);
        assertThat(folder.resolve("upgraded")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            JAR=4.0.7 IMAGE=pulsar:4.0.7 | remove             | b-0:
            JAR=4.0.8 IMAGE=own:1.2.3    | set ackRecoveryA=1 | b-0:
            IMAGE=own:latest             | set ackRecoveryA=1 | Not checked: the version of Pulsar
            MAY=no POLICY=any            | remove             | Not checked: whether the API server admits
            """)
    void theseStepsGoOn(String cluster, String step, String output) throws Exception {
        Ran ran = script(cluster, step);

        ran.succeeded();
        assertThat(ran.output()).contains(output).doesNotContain("unexpected");
        assertThat(folder.resolve("upgraded")).content().contains("--no-hooks").doesNotContain("--force");
    }

    @Test
    void theScriptSupportsTheSameReleasesAsThePlugin() throws Exception {
        Ran ran = script("JAR=3.0.0", "set ackRecoveryA=1");

        String oldest = ran.output().replaceFirst("(?s).* needs (.*), or a later patch release.*", "$1");
        assertThat(Path.of("../broker-plugin/src/main/java/io/ackrecovery/pulsar/compat/UnsupportedPulsar.java"))
                .content()
                .contains("OLDEST = \"" + oldest + '"');
    }

    @Test
    void theReleaseTestSaysWhatItNeeds() throws Exception {
        Ran ran = Ran.in(Path.of(".."), "bash", ".ci/kubernetes");

        assertThat(ran.output()).contains("Missing option: --kubeconfig", "This test needs a Kubernetes");
        assertThat(ran.code()).isEqualTo(2);
    }

    /** Takes the variables of {@link #STUB}, and the script's arguments after the release. */
    private Ran script(String cluster, String step) throws Exception {
        Path stub = Files.writeString(folder.resolve("stub"), STUB);
        assertThat(stub.toFile().setExecutable(true)).isTrue();
        Ran.link(folder, "helm", stub);
        Ran.link(folder, "kubectl", stub);
        Map<String, String> environment = new HashMap<>();
        Stream.of("NAME", "VERSION", "IMAGE", "HELM_KUBECONTEXT").forEach(common -> environment.put(common, ""));
        environment.put("PATH", folder + ":" + System.getenv("PATH"));
        Stream.of(cluster.split(" ")).map(pair -> pair.split("=")).forEach(pair -> environment.put(pair[0], pair[1]));
        return Ran.in(
                folder,
                environment,
                Stream.concat(Stream.of(Jq.DEPLOY.resolve("helm.sh").toString(), "r"), Stream.of(step.split(" ")))
                        .toArray(String[]::new));
    }
}
