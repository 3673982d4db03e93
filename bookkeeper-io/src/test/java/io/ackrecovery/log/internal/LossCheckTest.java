package io.ackrecovery.log.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.internal.LossCheck.Finding;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LossCheckTest {
    @ParameterizedTest
    @CsvSource({
        "INTACT,       NONE,         READABLE",
        "NONE,         INTACT,       UNKNOWN",
        "DISCONNECTED, DISCONNECTED, UNKNOWN",
        "READ_ERROR,   READ_ERROR,   UNKNOWN",
        "DISCONNECTED, INTACT,       LOST",
        "READ_ERROR,   INTACT,       LOST",
        "WRONG_DIGEST, INTACT,       LOST",
        "NO_ENTRY,     INTACT,       LOST"
    })
    void ifOneCopyIsLostTheOtherDecides(Reply toEntry, Reply toNeighbour, Finding expected) {
        LossCheck<String> check = new LossCheck<>(
                bookie -> completedFuture(bookie.equals("lost") ? Reply.READ_ERROR : toEntry),
                bookie -> completedFuture(bookie.equals("lost") ? Reply.INTACT : toNeighbour));

        assertThat(check.of(List.of("lost", "other"))).isCompletedWithValue(expected);
        assertThat(check.of(List.of("other", "lost"))).isCompletedWithValue(expected);
    }

    @Test
    void anIntactCopyDoesNotWaitForOneThatHangs() {
        LossCheck<String> check = new LossCheck<>(
                bookie -> bookie.equals("hangs") ? new CompletableFuture<>() : completedFuture(Reply.INTACT),
                bookie -> new CompletableFuture<>());

        assertThat(check.of(List.of("hangs", "intact"))).isCompletedWithValue(Finding.READABLE);
    }

    @Test
    void asksForTheNeighbourAgainOnANewConnection() {
        Iterator<Reply> toNeighbour = List.of(Reply.DISCONNECTED, Reply.INTACT).iterator();
        LossCheck<String> check = new LossCheck<>(
                bookie -> completedFuture(Reply.DISCONNECTED), bookie -> completedFuture(toNeighbour.next()));

        assertThat(check.of(List.of("only"))).isCompletedWithValue(Finding.LOST);
    }
}
