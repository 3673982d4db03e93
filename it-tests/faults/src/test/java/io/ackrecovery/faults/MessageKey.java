package io.ackrecovery.faults;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Comparator;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;

/** Identifies a stored message of a topic. Later messages are greater. */
record MessageKey(long ledger, long entry, int index) implements Comparable<MessageKey> {

    private static final Comparator<MessageKey> ORDER = Comparator.comparingLong(MessageKey::ledger)
            .thenComparingLong(MessageKey::entry)
            .thenComparingInt(MessageKey::index);

    static MessageKey of(MessageId id) {
        MessageIdAdv known = (MessageIdAdv) id;
        return new MessageKey(known.getLedgerId(), known.getEntryId(), Math.max(0, known.getBatchIndex()));
    }

    @JsonCreator
    static MessageKey parse(String text) {
        String[] parts = text.split(":");
        return new MessageKey(Long.parseLong(parts[0]), Long.parseLong(parts[1]), Integer.parseInt(parts[2]));
    }

    MessageKey firstOfBatch() {
        return new MessageKey(ledger, entry, 0);
    }

    @JsonValue
    @Override
    public String toString() {
        return ledger + ":" + entry + ":" + index;
    }

    @Override
    public int compareTo(MessageKey other) {
        return ORDER.compare(this, other);
    }
}
