package io.ackrecovery.cli.audit;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.FailureAdvice;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.supervisor.status.Gap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Report of one log; the components are fields of the JSON document, see {@code docs/json.md}.
 *
 * @param cause null if there is no problem
 * @param entries number of entries to replay; null if the log was not opened
 * @param bytes payload bytes read
 * @param storedBytes size of all closed ledgers
 * @param replayMillis duration of the replay; null if it was not complete
 * @param estimatedReplayMillis estimated from the average replay rate; null if no rate was measured
 * @param goneLedgers ledgers that the log lists but that no longer exist
 * @param deleteCommand command that deletes an orphan; null for other logs
 * @param dependentLedgers ledgers that would lose entries without the given bookies; null if none were given, or
 *     the ledgers are not known
 * @param skipCommand command that skips the loss at which the log stops; null for other logs
 * @param goneNote why the log loads despite {@code goneLedgers}; otherwise null
 * @param snapshot null unless this is a topic whose snapshot is missing or may be lost
 * @param onStock what a stock broker would do worse, with the remedies; null in documents of earlier versions
 * @param shared whether several subscriptions have this log name; false in documents of earlier versions
 */
record LogReport(
        String log,
        Kind kind,
        String topic,
        String subscription,
        LogVerdict verdict,
        CauseReport cause,
        List<Gap> gaps,
        Long entries,
        long bytes,
        long storedBytes,
        int ledgers,
        Long replayMillis,
        Long estimatedReplayMillis,
        int openTransactions,
        TransactionAge oldestTransaction,
        Shrinking shrinking,
        List<Long> goneLedgers,
        String deleteCommand,
        List<Long> dependentLedgers,
        String skipCommand,
        String goneNote,
        SnapshotReport snapshot,
        List<String> onStock,
        boolean shared) {

    /** What the log belongs to. */
    enum Kind {
        subscription,
        /** The log of a transaction coordinator. */
        coordinator,
        /** The transactions in the messages of a topic. */
        topic,
        /** A pending-ack log that does not belong to a subscription. */
        orphan,
        /** Not a log; only the name matches. */
        foreign;

        static Kind of(FoundLog log) {
            if (log.isForeign()) {
                return foreign;
            }
            return switch (log.kind()) {
                case PENDING_ACKS -> log.isUsed() ? subscription : orphan;
                case COORDINATOR -> coordinator;
                case TRANSACTION_BUFFER -> topic;
            };
        }
    }

    /** Also derives the commands from the names, so that those in older documents are replaced. */
    LogReport withEstimate(double entriesPerMilli) {
        boolean measured = replayMillis != null || entries == null || entriesPerMilli <= 0;
        Long estimate = measured ? replayMillis : (Long) Math.round(entries / entriesPerMilli);
        return new LogReport(
                log,
                kind,
                topic,
                subscription,
                verdict,
                cause,
                gaps,
                entries,
                bytes,
                storedBytes,
                ledgers,
                replayMillis,
                estimate,
                openTransactions,
                oldestTransaction,
                shrinking,
                goneLedgers,
                kind == Kind.orphan ? OfflineAdvice.deleteLog(log).orElse(null) : deleteCommand,
                dependentLedgers,
                skip().orElse(null),
                goneNote,
                snapshot,
                onStock,
                shared);
    }

    /** The bookies to name to one repair of all these logs. */
    static List<String> toRepair(List<LogReport> logs) {
        return logs.stream()
                .flatMap(log -> Stream.concat(
                        Stream.ofNullable(log.cause).map(CauseReport::toRepair),
                        Stream.ofNullable(log.snapshot).map(SnapshotReport::toRepair)))
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    private Optional<String> skip() {
        return advice().flatMap(advice -> advice.steps().stream().skip(1).findFirst())
                .map(Advice.Step::command);
    }

    /** Empty unless the log would stop, and no repair applies. A skip is the second step. */
    Optional<Advice> advice() {
        return advice(true);
    }

    /** @param namesLedger false for a text that several logs share */
    Optional<Advice> advice(boolean namesLedger) {
        if (verdict != LogVerdict.STOPS
                || cause == null
                || !cause.toRepair().isEmpty()
                || kind == Kind.orphan
                || kind == Kind.foreign) {
            return Optional.empty();
        }
        Advice.Log failed = switch (kind) {
            case subscription -> new Advice.Log(LogKind.PENDING_ACKS, topic, subscription);
            case topic -> new Advice.Log(LogKind.TRANSACTION_BUFFER, topic, null);
            default -> new Advice.Log(LogKind.COORDINATOR, LogNaming.coordinatorTopic(log), null);
        };
        return cause.loss()
                .map(problem -> FailureAdvice.of(
                        problem, failed, FailureAdvice.Known.offline(problem, namesLedger ? cause.ledger() : null)));
    }

    /** Topic and subscription if known, otherwise the name of the log. */
    @JsonIgnore
    String title() {
        if (topic == null) {
            return log;
        }
        return subscription == null ? topic + " (transactions)" : topic + " " + subscription;
    }

    @JsonIgnore
    boolean isWorseOnStock() {
        return onStock != null && !onStock.isEmpty();
    }
}
