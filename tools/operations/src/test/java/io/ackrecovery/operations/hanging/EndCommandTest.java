package io.ackrecovery.operations.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import org.junit.jupiter.api.Test;

class EndCommandTest {

    @Test
    void namesEachTopicOnceWithoutCharactersThatAShellInterprets() {
        List<String> topics = List.of("persistent://t/n/b", "persistent://t/n/a, *'$%2F\u00e9", "persistent://t/n/b");

        assertThat(EndCommand.of(new TxnId(1, 17), Decision.COMMIT, topics, false))
                .isEqualTo("pulsar-admin ack-recovery end-transaction --transaction '(1,17)' --topics"
                        + " persistent://t/n/a%2C%20%2A%27%24%252F%C3%A9,persistent://t/n/b --commit --yes");
    }

    @Test
    void needsNoTopic() {
        assertThat(EndCommand.of(new TxnId(0, 2), Decision.ABORT, List.of(), true))
                .endsWith("--transaction '(0,2)' --abort --give-up --yes");
        assertThat(EndCommand.of(new TxnId(0, 2), Decision.ABORT, List.of(), false))
                .endsWith("--transaction '(0,2)' --abort --search --yes");
    }
}
