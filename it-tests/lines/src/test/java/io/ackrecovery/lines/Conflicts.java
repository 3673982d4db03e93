package io.ackrecovery.lines;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.util.concurrent.Callable;
import org.apache.pulsar.client.api.transaction.TxnID;

/** Conflicts with a cumulative acknowledgement, for the guard {@code ended-holder}. */
final class Conflicts {

    private static final int ROUNDS = 3;

    private Conflicts() {}

    /**
     * Repeats a request, which must be refused, until the guard has checked the holder. A holder that stays leaves
     * no trace, so this goes on until the guard has released an ended one in other subscriptions.
     *
     * @param ended older than all open transactions of its coordinator
     */
    static void repeatUntilChecked(RunningBroker broker, String name, TxnID ended, Callable<Boolean> isAccepted)
            throws Exception {
        for (int round = 0; round < ROUNDS; round++) {
            DirectSubscription released = new DirectSubscription(broker, name + "-released-" + round, 2, 1);
            await(released.requestUpTo(ended, 0));
            Pause.until(() -> {
                assertThat(isAccepted.call()).isFalse();
                return acceptsSecond(released);
            });
        }
    }

    /** Whether another transaction can acknowledge up to the message 1. */
    static boolean acceptsSecond(DirectSubscription subscription) throws Exception {
        return subscription
                .requestUpTo(new TxnID(0, Long.MAX_VALUE), 1)
                .handle((none, refusal) -> refusal == null)
                .get();
    }
}
