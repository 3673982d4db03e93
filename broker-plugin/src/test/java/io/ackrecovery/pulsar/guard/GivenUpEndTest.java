package io.ackrecovery.pulsar.guard;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.Test;

class GivenUpEndTest {

    /** All transactions begin at 0. */
    private static final long TIMEOUT = 1_000;

    private final List<TxnID> inDoubt = new ArrayList<>();
    private final List<TxnMeta> unfinished = new ArrayList<>();
    private final GivenUpEnd guard = new GivenUpEnd();

    @Test
    void aTransactionThatTheBrokerHasGivenUpIsReturnedAfterPausesThatDouble() {
        add(TxnStatus.ABORTING);
        List<Integer> returned = new ArrayList<>();
        for (int check = 1; check <= 20; check++) {
            if (!givenUp(TIMEOUT).isEmpty()) {
                returned.add(check);
            }
        }
        assertThat(returned).containsExactly(1, 2, 4, 8, 16);
    }

    @Test
    void aTransactionThatIsOpenOrThatTheBrokerStillTriesToEndIsNotReturned() {
        add(TxnStatus.OPEN);
        TxnID ending = add(TxnStatus.COMMITTING);
        for (int i = 0; i < 5; i++) {
            guard.onRead(ending);
            assertThat(givenUp(TIMEOUT)).isEmpty();
        }
        assertThat(givenUp(TIMEOUT)).extracting(TxnMeta::id).containsExactly(ending);
    }

    @Test
    void aTransactionThatIsStillOpenOneCheckAfterItsTimeoutIsReturnedUnlessItIsInDoubt() {
        TxnID timedOut = add(TxnStatus.OPEN);
        inDoubt.add(add(TxnStatus.OPEN));
        assertThat(givenUp(TIMEOUT + 1)).isEmpty();
        assertThat(givenUp(TIMEOUT + 2)).extracting(TxnMeta::id).containsExactly(timedOut);
    }

    private List<TxnMeta> givenUp(long now) {
        return guard.check(unfinished, now, inDoubt::contains);
    }

    /** Pulsar's own class for the state of a transaction is not public. */
    private TxnID add(TxnStatus status) {
        TxnID id = new TxnID(0, unfinished.size());
        unfinished.add((TxnMeta) Proxy.newProxyInstance(
                TxnMeta.class.getClassLoader(),
                new Class<?>[] {TxnMeta.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "id" -> id;
                    case "getOpenTimestamp" -> 0L;
                    case "getTimeoutAt" -> TIMEOUT;
                    default -> status;
                }));
        return id;
    }
}
