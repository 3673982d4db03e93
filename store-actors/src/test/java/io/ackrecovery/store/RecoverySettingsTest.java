package io.ackrecovery.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecoverySettingsTest {

    @Test
    void defaultsEqualThoseOfReadSettings() {
        assertThat(read("replay-bytes = 64MiB").log())
                .isEqualTo(new ReadSettings(
                        true,
                        ReadSettings.DEFAULT.batchTimeout(),
                        ReadSettings.DEFAULT.batchRecheck(),
                        32 << 20,
                        32 << 20,
                        1 << 20));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                                             | 128  | 8388608 | 65536
        ''                                             | 9999 | 8388608 | 32768
        log.pipeline-bytes = 1MiB                      | 128  | 8388608 | 65536
        log.replay-bytes = 2MiB, store.read-ahead = 9  | 2    | 1048576 | 524288
        """)
    void dividesTheBudgetOfASmallHeap(String settings, int permits, long shared, long guaranteed) {
        assertThat(withSmallHeap(settings, permits))
                .extracting(ReadSettings::sharedBytes, ReadSettings::guaranteedBytes)
                .containsExactly(shared, guaranteed);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "log.pipeline-bytes = 64MiB",
                "store.max-batch-bytes = 1MiB",
                "store.max-batch-entries = 1001",
                "store.read-ahead = \"3\""
            })
    void theDefaultBudgetDoesNotUndoARaisedLimit(String setting) {
        assertThat(withSmallHeap(setting, 128).sharedBytes()).isEqualTo(Long.MAX_VALUE);
    }

    private static ReadSettings withSmallHeap(String settings, int permits) {
        return LogSettings.create(
                ConfigFactory.parseString("ack-recovery { " + settings + " }").withFallback(ConfigFactory.load()),
                permits,
                256 << 20);
    }

    @Test
    void skipsNoLostDataByDefault() {
        assertThat(read("").skipLostData()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"batch-reads = maybe", "batch-timeout = 1ms", "batch-timeout = soon"})
    void namesTheKeyOfAnInvalidValue(String setting) {
        String key = "ack-recovery.log." + setting.substring(0, setting.indexOf(' '));

        assertThatIllegalArgumentException().isThrownBy(() -> read(setting)).withMessageStartingWith(key);
    }

    @Test
    void namesAnUnknownKey() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read("batches = 3"))
                .withMessage("ack-recovery.log.batches is not a setting");
    }

    private static RecoverySettings read(String settings) {
        return RecoverySettings.create(ConfigFactory.parseString("ack-recovery.log { " + settings + " }")
                .withFallback(ConfigFactory.load()));
    }
}
