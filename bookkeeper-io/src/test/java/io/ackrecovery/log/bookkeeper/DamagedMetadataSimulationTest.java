package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.DamagedBytes;
import io.ackrecovery.log.LogPosition;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DamagedMetadataSimulationTest {

    @Test
    void damagedGapsAreRejectedWithoutRepeatingTheText() throws Exception {
        byte[] valid = "1 7 9:0,3 12:5".getBytes(StandardCharsets.UTF_8);

        assertThat(DamagedBytes.failures(valid, bytes -> ApprovedGaps.parse(new String(bytes, StandardCharsets.UTF_8))))
                .hasSizeGreaterThan(1_000)
                .allMatch(failure -> failure instanceof IllegalArgumentException)
                .allMatch(failure -> failure.getMessage().matches("(unknown format version|gap \\d+ must be)[ -~]+"));
    }

    @Test
    void aBlankOrOversizedPropertyApprovesNothing() {
        for (String text : List.of(" ", "1" + " 7".repeat(600_000))) {
            assertThat(StoredApprovals.read("log", Map.of(StoredApprovals.PROPERTY, text), LogPosition.EARLIEST))
                    .isEqualTo(ApprovedGaps.NONE);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedSnapshotIsReadOrRejected(boolean indexes) throws Exception {
        String hex = indexes ? "020206040a080200020202040200aab4de75f80a" : "0204a006060402100e0c0a00aab4de75f80a";
        ByteBuf message = SnapshotMessages.message(
                "persistent://t/n/orders", HexFormat.of().parseHex(hex));
        byte[] valid = ByteBufUtil.getBytes(SnapshotMessages.compacted(message));
        message.release();
        SnapshotDecoder decoder = new SnapshotDecoder(indexes, new HashMap<>());

        assertThat(DamagedBytes.failures(valid, bytes -> decoder.addCompacted(Unpooled.wrappedBuffer(bytes))))
                .hasSizeGreaterThan(1_000)
                .allMatch(failure -> failure instanceof RuntimeException);
    }
}
