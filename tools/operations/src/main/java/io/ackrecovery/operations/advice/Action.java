package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice.Log;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the command of a step asks of the plug-in, for a client of the admin API. Components that it does not need are
 * null or empty.
 */
public record Action(
        Name name,
        @Nullable LogKind kind,
        @Nullable String topic,
        @Nullable String subscription,
        @Nullable String transaction,
        List<String> bookies) {

    /** The names are part of the API. */
    public enum Name {
        RETRY,
        RETRY_ALL,
        SKIP,
        SKIP_ALL,
        SKIP_IN_TOPIC,
        COMMIT,
        ABORT,
        REPAIR,
        DIAGNOSE,
        FIND_HANGING,
        LIST
    }

    static Action of(Name name) {
        return new Action(name, null, null, null, null, List.of());
    }

    static Action on(Name name, Log log) {
        return new Action(name, log.kind(), log.topic(), log.subscription(), null, List.of());
    }

    static Action toEnd(String transaction, boolean commit) {
        return new Action(commit ? Name.COMMIT : Name.ABORT, null, null, null, transaction, List.of());
    }

    static Action toDiagnose(String topic) {
        return new Action(Name.DIAGNOSE, null, topic, null, null, List.of());
    }

    static Action toRepair(Collection<String> bookies) {
        return new Action(
                Name.REPAIR,
                null,
                null,
                null,
                null,
                bookies.stream().distinct().sorted().toList());
    }
}
