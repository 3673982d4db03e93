package io.ackrecovery.pulsar.operations.diagnose;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.pulsar.metadata.MetadataRequests.Kind;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Request;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnDataTest {

    @ParameterizedTest
    @CsvSource({
        "READ, used-ledgers/3, true, A coordinator needs",
        "WRITE, used-ledgers/3, false, its last ledger",
        "READ, forgotten, true, A coordinator needs",
        "DELETION, forgotten/3-17, false, in doubt again",
        "WRITE, kept-open/3, true, clean-up",
        "READ, decisions/3-17, true, clean-up",
        "WRITE, decisions/3-17, false, ''",
        "WRITE, approvals/shop, true, stored skip",
        "WRITE, approvals-required-from, false, ''",
        "READ, losses, true, lost data",
        "DELETION, losses/shop, false, ''",
        "READ, long-transactions/3, false, reported late",
        "WRITE, nodes/broker-1:8080, false, join",
        "WRITE, of-a-later-release, false, ''"
    })
    void whatDependsOnARequest(Kind kind, String node, boolean isAwaited, String consequence) {
        Request request = new Request(kind, "/ack-recovery/" + node);

        assertThat(OwnData.isAwaited(request)).isEqualTo(isAwaited);
        assertThat(OwnData.consequence(request).orElse("")).contains(consequence);
        assertThat(OwnData.consequence(request).isEmpty()).isEqualTo(consequence.isEmpty());
    }
}
