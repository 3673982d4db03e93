package io.ackrecovery.admin.recoveries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class OwnersTest {

    @Test
    void aPageBeginsExactlyAtTheId() {
        NavigableSet<String> ids = new TreeSet<>(List.of("log"));
        for (int last : List.of(0, 1, (int) '0', (int) '1', 0xd7ff, 0xe000, 0xe001, 0x10000, 0x10400, 0x10ffff)) {
            ids.add("log" + Character.toString(last));
            ids.add("log" + Character.toString(last) + "z");
        }

        for (String id : ids) {
            String sent = new String(Owners.before(id).getBytes(UTF_8), UTF_8);
            assertThat(ids.higher(sent)).isEqualTo(id);
        }
    }
}
