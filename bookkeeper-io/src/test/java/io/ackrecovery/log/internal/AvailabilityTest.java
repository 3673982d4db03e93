package io.ackrecovery.log.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class AvailabilityTest {

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the two replies, the result, has no copy, awaits an answer
            NONE,         DISCONNECTED, UNDECIDED, false, true
            NONE,         WRONG_DIGEST, UNDECIDED, false, true
            NONE,         NO_LEDGER,    UNDECIDED, false, true
            DISCONNECTED, WRONG_DIGEST, AWAY,      true,  true
            DISCONNECTED, UNKNOWN,      AWAY,      true,  true
            DISCONNECTED, NO_ENTRY,     AWAY,      true,  true
            WRONG_DIGEST, WRONG_DIGEST, DAMAGED,   true,  false
            WRONG_DIGEST, NO_LEDGER,    DAMAGED,   true,  false
            READ_ERROR,   UNKNOWN,      DAMAGED,   true,  false
            UNKNOWN,      NO_ENTRY,     IN_LIMBO,  true,  false
            NO_ENTRY,     NO_LEDGER,    ABSENT,    true,  false
            """)
    void theMostHopefulReplyDecides(Reply one, Reply other, Availability expected, boolean hasNoCopy, boolean awaits) {
        assertThat(Availability.of(List.of(one, other))).isEqualTo(expected);
        assertThat(Availability.of(List.of(other, one))).isEqualTo(expected);
        assertThat(List.of(expected.hasCopy(), expected.hasNoCopy(), expected.awaitsAnswer()))
                .containsExactly(false, hasNoCopy, awaits);
    }

    @ParameterizedTest
    @EnumSource
    void oneIntactCopySuffices(Reply other) {
        assertThat(Availability.of(List.of(other, Reply.INTACT)).hasCopy()).isTrue();
    }

    @Test
    void nothingIsLostUnasked() {
        assertThat(Availability.of(List.of()).hasNoCopy()).isFalse();
    }
}
