package io.ackrecovery.cli.audit;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.TextFile;
import io.ackrecovery.cli.audit.LogReport.Kind;
import io.ackrecovery.cli.hanging.HangingComparison;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** A file with the JSON document of an audit by this version, an earlier one, or a later one with more fields. */
record AuditFile(Path file) {

    /** A file of this size and its parsed report fit into the command's 1 GiB of heap. */
    static final int MAX_BYTES = 128 * TextFile.MIB;

    /** An audit writes far more than 64 bytes per object. An empty object has 2, and needs up to 100 in memory. */
    private static final int MAX_OBJECTS = MAX_BYTES / 64;

    /** An audit writes over 16 bytes for a string with its key. The shortest string needs about 50 in memory. */
    private static final int MAX_STRINGS = MAX_BYTES / 16;

    /** The limit for values in lists, which have no key. A log has few such values, for example its missing ledgers. */
    private static final int MAX_ELEMENTS = MAX_OBJECTS;

    /** The keys of an audit are the names of its fields, about 100. Each new key is slow to parse. */
    private static final int MAX_DIFFERENT_KEYS = 10_000;

    /** Far above the names of an audit's fields. Many long keys need more than linear time to parse. */
    private static final int MAX_KEY_LENGTH = 200;

    private static final long MAX_SECONDS = Duration.ofDays(365).toSeconds();
    private static final double MILLIS = 1_000;
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .build();

    /** @throws CommandFailed naming the file and the cause */
    AuditReport read() {
        AuditReport report = parse(TextFile.bytes("--merge", file, MAX_BYTES));
        check(report);
        AuditScope unrecorded = report.shard() == null ? AuditScope.SUBSCRIPTIONS_ONLY : AuditScope.UNRECORDED;
        return AuditReport.of(
                report.metadataUrl(),
                Objects.requireNonNullElse(report.shard(), Shard.ALL),
                Objects.requireNonNullElse(report.scope(), unrecorded),
                report.skipLostData(),
                Instant.parse(report.begun()),
                Duration.ofMillis(Math.round(report.seconds() * MILLIS)),
                report.logs(),
                Objects.requireNonNullElse(report.hanging(), HangingComparison.UNRECORDED),
                Objects.requireNonNullElse(report.emptiedBookies(), EmptiedBookies.NONE),
                report.bookies());
    }

    private AuditReport parse(byte[] json) {
        try (JsonParser parser = MAPPER.createParser(json)) {
            int version = versionWithinLimits(parser);
            if (parser.nextToken() != null) {
                throw invalid("a second document begins in line "
                        + parser.currentLocation().getLineNr() + "; write each audit to a file of its own");
            }
            require(version > 0, "version");
            if (version != AuditReport.VERSION) {
                throw invalid("the document has version " + version + "; merge it with the release that wrote it");
            }
            return MAPPER.readValue(json, AuditReport.class);
        } catch (JsonMappingException e) {
            throw malformed(field(e) + " is invalid" + line(e));
        } catch (JsonProcessingException e) {
            // Jackson's message quotes the file, which may be another one with secrets.
            throw malformed("the JSON is invalid, incomplete or not UTF-8" + line(e));
        } catch (IOException undecodable) {
            throw malformed("it has bytes that are no valid text; save it as UTF-8");
        }
    }

    /** Passes the document without building it, and returns its version, or 0 if it has none. */
    private int versionWithinLimits(JsonParser parser) throws IOException {
        if (parser.nextToken() != JsonToken.START_OBJECT) {
            throw malformed(parser.hasCurrentToken() ? "it must be an object" : "the file is empty");
        }
        int version = 0;
        int objects = 1;
        int strings = 0;
        int elements = 0;
        Set<String> keys = new HashSet<>();
        while (!parser.getParsingContext().inRoot()) {
            JsonToken token = parser.nextToken();
            JsonStreamContext place = parser.getParsingContext();
            if (token == JsonToken.FIELD_NAME && parser.currentName().length() > MAX_KEY_LENGTH) {
                throw malformed("it has a key of more than " + MAX_KEY_LENGTH + " characters");
            }
            if (token == JsonToken.FIELD_NAME && keys.add(parser.currentName()) && keys.size() > MAX_DIFFERENT_KEYS) {
                throw malformed("it has more than " + MAX_DIFFERENT_KEYS + " different keys");
            }
            if (token == JsonToken.START_OBJECT && ++objects > MAX_OBJECTS) {
                throw malformed("it has more than " + MAX_OBJECTS + " objects");
            }
            if (token == JsonToken.VALUE_STRING && ++strings > MAX_STRINGS) {
                throw malformed("it has more than " + MAX_STRINGS + " strings");
            }
            if (token.isScalarValue() && place.inArray() && ++elements > MAX_ELEMENTS) {
                throw malformed("its lists have more than " + MAX_ELEMENTS + " values");
            }
            if (token.isScalarValue() && place.getNestingDepth() == 1 && "version".equals(place.getCurrentName())) {
                version = parser.getValueAsInt();
            }
        }
        return version;
    }

    private static String field(JsonMappingException failure) {
        return failure.getPath().stream()
                .map(step -> step.getFieldName() == null ? "[" + step.getIndex() + "]" : "." + step.getFieldName())
                .collect(Collectors.joining())
                .replaceFirst("^\\.", "");
    }

    private static String line(JsonProcessingException failure) {
        return failure.getLocation() == null
                ? ""
                : " in line " + failure.getLocation().getLineNr();
    }

    private void check(AuditReport report) {
        require(report.metadataUrl() != null, "metadataUrl");
        require(report.shard() != null || report.scope() == null, "shard");
        require(report.begun() != null && isTime(report.begun()), "begun");
        require(report.seconds() >= 0 && report.seconds() <= MAX_SECONDS, "seconds");
        require(report.logs() != null, "logs");
        if (report.logCount() != report.logs().size()) {
            throw malformed("logCount is " + report.logCount() + ", but logs has "
                    + report.logs().size());
        }
        for (int i = 0; i < report.logs().size(); i++) {
            require(report.logs().get(i) != null, "logs[" + i + "]");
            check(report.logs().get(i), "logs[" + i + "].");
        }
    }

    private void check(LogReport log, String path) {
        require(log.log() != null, path + "log");
        require(log.kind() != null, path + "kind");
        require(log.verdict() != null, path + "verdict");
        require(log.topic() != null || (log.kind() != Kind.subscription && log.kind() != Kind.topic), path + "topic");
        require(log.subscription() != null || log.kind() != Kind.subscription, path + "subscription");
        require(log.cause() == null || log.cause().message() != null, path + "cause.message");
        require(log.gaps() != null && !log.gaps().contains(null), path + "gaps");
        require(log.entries() != null || log.replayMillis() == null, path + "entries");
        require(log.goneLedgers() != null, path + "goneLedgers");
        require(log.onStock() == null || log.onStock().stream().allMatch(Objects::nonNull), path + "onStock");
    }

    private static boolean isTime(String text) {
        try {
            return Instant.parse(text).toEpochMilli() >= 0;
        } catch (DateTimeException | ArithmeticException e) {
            return false;
        }
    }

    private void require(boolean valid, String field) {
        if (!valid) {
            throw malformed(field + " is missing or invalid");
        }
    }

    private CommandFailed malformed(String why) {
        return invalid("not a JSON document of an audit: " + why);
    }

    CommandFailed invalid(String why) {
        return CommandFailed.usage("--merge " + file + ": " + why);
    }
}
