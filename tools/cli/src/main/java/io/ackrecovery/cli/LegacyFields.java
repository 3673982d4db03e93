package io.ackrecovery.cli;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.util.List;

/** The deprecated fields of JSON documents, which are written beside their successors; CHANGELOG.md lists them. */
public final class LegacyFields {

    private LegacyFields() {}

    public interface OfDemo {

        int logCount();

        int entriesPerLog();

        int restartedLogs();

        List<?> logs();

        @JsonProperty
        default int storeCount() {
            return logCount();
        }

        @JsonProperty
        default int entriesPerStore() {
            return entriesPerLog();
        }

        @JsonProperty
        default int restartedStores() {
            return restartedLogs();
        }

        @JsonProperty
        default List<?> stores() {
            return logs();
        }
    }

    public interface OfDemoLog {

        String fault();

        @JsonProperty
        default String fate() {
            return switch (fault()) {
                case "none" -> "healthy";
                case "last ledger deleted" -> "last ledger gone";
                default -> fault();
            };
        }
    }

    public interface OfSimulation {

        int logs();

        @JsonProperty
        default int stores() {
            return logs();
        }
    }

    /** Reflection has no defined order, and one seed must always give the same document. */
    @JsonPropertyOrder({"policy", "asWanted", "recoveredStores", "mostFailedOfOneStore"})
    public interface OfPolicy {

        long mostFailedOfOneLog();

        int recoveredLogs();

        @JsonProperty
        default long mostFailedOfOneStore() {
            return mostFailedOfOneLog();
        }

        @JsonProperty
        default int recoveredStores() {
            return recoveredLogs();
        }
    }
}
