package io.ackrecovery.peer;

import static org.awaitility.Awaitility.await;

import io.netty.util.concurrent.FastThreadLocalThread;
import net.bytebuddy.asm.Advice;
import org.apache.pulsar.client.api.Consumer;

/**
 * Holds a test's request for redelivery until its consumer is connected. While a subscribe is unanswered, Pulsar's client counts up its epoch
 * without telling the broker, and then discards every message that it gets. Public, because code in the client calls it.
 */
public final class RedeliverWhenConnected {

    private RedeliverWhenConnected() {}

    @Advice.OnMethodEnter
    static void enter(@Advice.This Consumer<?> consumer) {
        awaitConnection(consumer);
    }

    public static void awaitConnection(Consumer<?> consumer) {
        boolean threadOfClient = Thread.currentThread() instanceof FastThreadLocalThread;
        if (!threadOfClient && !consumer.isConnected()) {
            await().until(consumer::isConnected);
        }
    }
}
