package io.ackrecovery.faults;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Something that the application or the test has done or seen.
 *
 * @param at milliseconds since 1970
 * @param where a topic, a subscription as {@link #subscription} writes it, or what has a fault
 * @param milliseconds how long it took
 */
@JsonInclude(JsonInclude.Include.NON_DEFAULT)
record Event(
        long at, What what, String where, MessageKey message, String value, String transaction, long milliseconds) {

    static String subscription(String topic, String name) {
        return topic + "/" + name;
    }

    enum What {
        /** The broker has stored a message. */
        SENT,
        /** The broker has sent all further messages of this subscription after the time of this event, on a new connection. */
        CONNECTED,
        /** A consumer has received a message. */
        RECEIVED,
        /** The broker has accepted an acknowledgement of one message in a transaction. */
        ACKNOWLEDGED,
        /** The broker has accepted an acknowledgement of a message and all before it in a transaction. */
        ACKNOWLEDGED_UP_TO,
        /** The application is about to commit a transaction. */
        COMMITTING,
        COMMITTED,
        /** A commit has failed, with an exception that says that the transaction cannot be committed. */
        COMMIT_FAILED,
        /** Before that failure, the client has connected to the coordinator again. It then repeats the requests without an answer. */
        RECONNECTED,
        /** The application is about to abort a transaction, or leaves it to its timeout. */
        ABORTING,
        /** A consumer was accepted. */
        SUBSCRIBED,
        /** A consumer was refused, or got no answer. */
        NOT_SUBSCRIBED,
        FAULT,
        HEALED
    }

    /** Events in a file, one per line. Thread-safe. What was added is not lost when the process is killed. */
    static final class History implements AutoCloseable {
        private static final ObjectMapper JSON = new ObjectMapper();
        private final Writer writer;

        History(Path file) throws IOException {
            writer = Files.newBufferedWriter(
                    file, StandardCharsets.UTF_8, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        }

        void add(What what, String where) {
            add(what, where, null, null, null, 0);
        }

        void add(What what, String where, long milliseconds) {
            add(what, where, null, null, null, milliseconds);
        }

        void addConnection(String where, long since) {
            add(new Event(since, What.CONNECTED, where, null, null, null, 0));
        }

        void addMessage(What what, String where, MessageKey message, String value) {
            add(what, where, message, value, null, 0);
        }

        void addAcknowledgement(What what, String where, MessageKey message, String transaction) {
            add(what, where, message, null, transaction, 0);
        }

        void addTransaction(What what, String transaction) {
            add(what, null, null, null, transaction, 0);
        }

        private void add(
                What what, String where, MessageKey message, String value, String transaction, long milliseconds) {
            add(new Event(System.currentTimeMillis(), what, where, message, value, transaction, milliseconds));
        }

        private synchronized void add(Event event) {
            try {
                writer.write(JSON.writeValueAsString(event) + "\n");
                writer.flush();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        static List<Event> read(Path file) throws IOException {
            List<Event> events = new ArrayList<>();
            for (String line : Files.readAllLines(file)) {
                // A killed process can leave half a line, which the next one continues.
                int start = line.lastIndexOf("{\"at\"");
                if (start >= 0 && line.endsWith("}")) {
                    events.add(JSON.readValue(line.substring(start), Event.class));
                }
            }
            return events;
        }

        @Override
        public void close() throws IOException {
            writer.close();
        }
    }
}
