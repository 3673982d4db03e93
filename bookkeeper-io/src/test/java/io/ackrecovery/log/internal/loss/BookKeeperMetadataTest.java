package io.ackrecovery.log.internal.loss;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.internal.loss.BookKeeperMetadata.Written;
import java.lang.reflect.Proxy;
import org.apache.bookkeeper.meta.MetadataClientDriver;
import org.apache.bookkeeper.net.BookieId;
import org.junit.jupiter.api.Test;

class BookKeeperMetadataTest {

    /** An absent cookie would let a search end as if it had looked. */
    @Test
    void anotherDriverHasCookiesOfUnknownAge() {
        MetadataClientDriver other = (MetadataClientDriver) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {MetadataClientDriver.class},
                (proxy, method, arguments) -> {
                    throw new UnsupportedOperationException(method.getName());
                });

        assertThat(Answers.of(BookKeeperMetadata.of(other).cookie(BookieId.parse("bookie-0"))))
                .contains(Written.UNKNOWN);
    }
}
