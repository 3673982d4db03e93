package io.ackrecovery.operations.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.store.internal.CleanUp;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whether clients must stop depends on whose buffers and stores run. */
class CautionTest {

    @ParameterizedTest
    @CsvSource({
        "erased kept_open messages_open, KEEPS, CLIENTS_MAY_RUN",
        "erased kept_open messages_open, ABORTS, STOP_CLIENTS_ON_STOCK",
        "in_doubt messages_open, KEEPS, CLIENTS_MAY_RUN",
        "in_doubt messages_open, ABORTS, STOP_CLIENTS_ON_STOCK NO_STOCK_BROKER",
        "never_assigned kept_open messages_open searched_all, KEEPS, CLIENTS_MAY_RUN",
        "never_assigned kept_open scalable_aborted messages_open, KEEPS, CLIENTS_MAY_RUN",
        "never_assigned kept_open scalable_aborted messages_open, ABORTS, STOP_CLIENTS_ON_STOCK STOP_SCALABLE_CLIENTS",
        "forgotten entries_lost messages_open topic_in_doubt, KEEPS, CLIENTS_MAY_RUN",
        "forgotten entries_lost messages_open topic_in_doubt, ABORTS, CLIENTS_MAY_RUN",
        "forgotten operator_commit messages_open, KEEPS, CLIENTS_MAY_RUN",
        "forgotten operator_commit messages_open, ABORTS, STOP_CLIENTS_ON_STOCK",
        "erased kept_open messages_open others_at_risk, KEEPS, STOP_CLIENTS",
        "erased kept_open messages_open others_at_risk, ABORTS, STOP_CLIENTS_ON_STOCK",
        // The coordinator has stored nothing about these.
        "never_assigned messages_open searched_all, KEEPS, STOP_CLIENTS",
        "never_assigned commit_marker messages_open topic_in_doubt, KEEPS, STOP_CLIENTS",
        "forgotten acks_aborted messages_open, KEEPS, STOP_CLIENTS",
        "erased messages_open, KEEPS, STOP_CLIENTS",
        "forgotten messages_open, KEEPS, STOP_CLIENTS"
    })
    void atAnEnd(String names, CleanUp cleanUp, String lasting) {
        Set<Fact> facts = Stream.of(names.split(" ", -1))
                .map(name -> Fact.named(name).orElseThrow())
                .collect(Collectors.toSet());

        assertThat(names(EndAdvice.of(Ruling.of(facts, cleanUp)).cautions())).isEqualTo(lasting);
    }

    @ParameterizedTest
    @CsvSource({"KEEPS, CLIENTS_MAY_RUN NO_FAILOVER", "ABORTS, STOP_CLIENTS_ON_STOCK NO_STOCK_BROKER NO_FAILOVER"})
    void atALossInACoordinator(CleanUp cleanUp, String lasting) {
        assertThat(Stream.of(
                        new Caution.Skip(LogKind.COORDINATOR, false, cleanUp),
                        new Caution.Repair(true, false, cleanUp)))
                .map(step -> names(Caution.of(List.of(step))))
                .containsOnly(lasting);
    }

    private static String names(List<Caution> cautions) {
        return cautions.stream().filter(Caution::lasts).map(Caution::name).collect(Collectors.joining(" "));
    }
}
