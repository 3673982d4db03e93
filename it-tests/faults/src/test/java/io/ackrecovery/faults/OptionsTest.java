package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.faults.Fault.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OptionsTest {

    @Test
    void selectsApplicationsByName() {
        assertThat(Options.parse(true).applications()).isEmpty();
        assertThat(Options.parse(true, "--applications", "all").applications())
                .containsExactly(RealApplication.values());
        assertThat(Options.parse(true, "--applications", "flink,client-2.10").applications())
                .containsExactly(RealApplication.FLINK, RealApplication.CLIENT_2_10);
        assertThatThrownBy(() -> Options.parse(true, "--applications", "kafka"))
                .hasMessageContaining("use all, or some of [spring,");
        assertThatThrownBy(() -> Options.parse(true, "--upgrade-from", "jars", "--provider", "stock"))
                .hasMessageContaining("omit --provider");
    }

    @Test
    void aRunHasAllFaultsThatItsHostsAllow() {
        assertThat(Options.parse(true).kinds()).containsExactlyInAnyOrder(Kind.values());
        assertThat(Options.parse(false).kinds())
                .contains(Kind.KILL, Kind.READ_ONLY, Kind.HANG_BOOKIE)
                .doesNotContain(Kind.PARTITION, Kind.FULL_DISK);
    }

    @Test
    void skippingFaultsLeavesTheOthersAsTheyWere() {
        List<Fault> all = Options.parse(true, "--seed", "11").faults();

        assertThat(Options.parse(true, "--seed", "11", "--skip", "kill").faults())
                .hasSizeLessThan(all.size())
                .isEqualTo(
                        all.stream().filter(fault -> fault.kind() != Kind.KILL).toList());
    }

    @Test
    void threeSeedsHaveTheDefaultsAndEveryVariation() {
        assertThat(settings("--seed 4 --faults kill")).isEmpty();
        List<String> second = settings("--seed 5 --faults kill");
        List<String> third = settings("--seed 6 --faults kill");

        assertThat(second).doesNotContainAnyElementsOf(third).isNotEqualTo(settings("--seed 2 --faults kill"));
        assertThat(second + " " + third)
                .contains("LogBatchedWriteEnabled", "AckBatchedWriteEnabled", "Segmented", "Deduplication");
        assertThat(settings("--settings-seed 5 --faults kill --provider stock")).isEqualTo(second);
    }

    @Test
    void aChangeOfTheProviderExcludesBatchedCoordinators() {
        assertThat(settings("--seed 5 --faults change-provider") + " " + settings("--seed 6 --faults change-provider"))
                .contains("AckBatchedWriteEnabled")
                .doesNotContain("LogBatchedWriteEnabled");
    }

    @Test
    void givenSettingsOverrideThoseOfTheSeed() {
        assertThat(SeededSettings.storesBatchIndexes(settings("--seed 3"))).isFalse();
        assertThat(SeededSettings.storesBatchIndexes(
                        settings("--seed 3 --settings acknowledgmentAtBatchIndexLevelEnabled=true")))
                .isTrue();
    }

    private static List<String> settings(String arguments) {
        return Options.parse(true, arguments.split(" ")).brokerSettings();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --faults kill,freze     | --faults freze: use some of [kill, freeze,
            --faults kill,partition | --faults partition: needs network namespaces
            --skip freze            | --skip freze: use some of [kill, freeze,
            --settings a=1,b        | --settings b: use key=value
            --minutes ten           | --minutes ten: use a whole number
            --subscriptions 0       | --subscriptions 0: use a whole number
            --provider other        | --provider other: use ours or stock
            --seed                  | Unknown option or no value: --seed
            """)
    void aMistakeIsNamed(String arguments, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Options.parse(false, arguments.split(" ")))
                .withMessageStartingWith(message);
    }
}
