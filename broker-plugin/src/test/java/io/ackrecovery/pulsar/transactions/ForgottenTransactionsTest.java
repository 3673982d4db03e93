package io.ackrecovery.pulsar.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.store.internal.TransactionCounter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForgottenTransactionsTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            # the coordinator of the stored number 17     | counter         | only stale losses | stale
            is new                                        | -1              | false             | true
            is new, and has jumped beyond old decisions   | 199999999999999 | false             | true
            has not reached it on a stock broker          | 16              | false             | true
            has passed it in a new Pulsar cluster         | 40              | true              | true
            has passed it there, and jumped               | 200000000000040 | true              | true
            has skipped records there                     | 4294967336      | true              | false
            is repaired                                   | 4294967300      | false             | false
            is repaired, and has jumped                   | 200004294967300 | false             | false
            is repaired, and a stock broker has loaded it | 17              | false             | false
            """)
    void aNumberIsStaleOnlyIfItsRecordsCannotBeLost(String name, long counter, boolean staleLosses, boolean stale) {
        assertThat(ForgottenTransactions.isStale(17, new TransactionCounter(counter), staleLosses))
                .isEqualTo(stale);
    }
}
