package io.ackrecovery.cli.hanging;

import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/**
 * The logs of a Pulsar cluster for one comparison. A result includes all that was written before this object was
 * created. Each stage completes within a time limit, and fails unless the log was read to its end.
 */
interface TransactionLogs extends AutoCloseable {

    @FunctionalInterface
    interface Source {
        /** @throws io.ackrecovery.cli.CommandFailed if the Pulsar cluster is unreachable */
        TransactionLogs connect() throws InterruptedException;
    }

    /** The id is beyond the number of coordinators. Clients can send any id. */
    final class NoSuchCoordinator extends Exception {
        private static final long serialVersionUID = 1L;
    }

    /** No broker has ever loaded the coordinator, or its log was deleted. */
    final class NoLog extends Exception {
        private static final long serialVersionUID = 1L;

        NoLog(String log) {
            super("log " + log + " does not exist");
        }
    }

    /** Fails with {@link NoSuchCoordinator} only if the coordinator is known not to exist. */
    CompletionStage<List<CoordinatedTransaction>> coordinator(long id, Predicate<CoordinatedTransaction> wanted);

    /** The transaction counter that a broker would load for this coordinator. */
    CompletionStage<TransactionCounter> counter(long coordinator);

    CompletionStage<KeptIds> kept(long coordinator);

    CompletionStage<ParticipantState> participant(ParticipantId participant, Set<TxnId> wanted);

    /** The decision that an operator has stored for this transaction. */
    CompletionStage<Optional<Decision>> decision(TxnId transaction);

    /** What a scalable coordinator has recorded under this id. */
    CompletionStage<Set<Fact>> scalable(TxnId transaction);

    @Override
    void close();
}
