package io.ackrecovery.operations.advice;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.preview.GapPreviews;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The only table of what an operator should do, together with {@link BookieAdvice}, {@link Caution}, {@link
 * CertificateAdvice}, {@link CursorAdvice}, {@link EndAdvice}, {@link FailureAdvice}, {@link NewLedgerAdvice}, {@link
 * PlacementAdvice}, {@link PolicyAdvice}, {@link RepairAdvice}, {@link SkipAdvice}, {@link SnapshotAdvice}, {@link TieredStorageAdvice} and {@link TopicAdvice}. This part is about skips,
 * transactions and the Pulsar cluster.
 *
 * <p>The command line, previews and {@code diagnose} present it, and print the text of a step before its command.
 *
 * @param steps in the order in which to consider them
 */
public record Advice(List<Step> steps) {

    /** After a skip in the log of a subscription. */
    public static final String AFTER_A_GAP = "expect redelivery of the messages that the gap acknowledged";

    private static final String BEFORE_ABORT =
            "Abort it only if its application will not commit it. A restarted job, for"
                    + " example in Flink, may still do so";

    static final String ABORT_WITHOUT_ID = "An abort cannot hide its messages, because they carry no transaction id, as"
            + " with the Go client: consumers get them. It releases the messages that it has acknowledged.";

    /** For a transaction that its coordinator is still running. */
    public static String beforeAbort(boolean messagesLackId) {
        return BEFORE_ABORT
                + (messagesLackId
                        ? ". " + ABORT_WITHOUT_ID
                        : ", and would lose these results. An abort hides its messages, and releases those that it has"
                                + " acknowledged.");
    }

    /** For a tool that reads only logs, and so does not know the age of an open transaction. */
    public static final String UNLESS_HANGING =
            "A transaction that does not hang is ended by its client, or at its timeout. The diagnosis of its topic has"
                    + " its age, and the abort for one that has been open for long.";

    private static final String IF_NOT_COMMITTING = "If its application will not commit it, abort it.";

    public static final String BEFORE_DELETE =
            "A deletion cannot be undone. Before you delete a log, check that nothing uses it:"
                    + " 'pulsar-admin topics subscriptions TOPIC' must not list its subscription.";

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String YES = " --yes";
    private static final String PREVIEW = "Omit --yes for a preview.";
    static final String RECONNECT = "All clients of the topic reconnect.";

    /**
     * One thing to do.
     *
     * @param action what to do and under which condition, as sentences
     * @param warnings what to do first, and the consequences
     * @param skipped the log in which the command skips something
     * @param runs null unless the command is one of the plug-in
     */
    public record Step(
            String action,
            List<String> warnings,
            @Nullable String command,
            List<Caution> cautions,
            @Nullable Log skipped,
            @Nullable Action runs) {

        Step(String action, List<String> warnings, @Nullable String command) {
            this(action, warnings, command, List.of(), null, null);
        }

        /** @param mayReturn whether the data is only unavailable */
        static Step toSkip(String action, Log log, boolean mayReturn, CleanUp cleanUp) {
            return new Step(
                            action,
                            costOfSkip(log.kind(), mayReturn),
                            log.skip(mayReturn ? "skip --unavailable" : "skip"),
                            Caution.of(new Caution.Skip(log.kind(), mayReturn, cleanUp)),
                            log,
                            null)
                    .running(Action.on(Action.Name.SKIP, log));
        }

        /** A step without a command runs nothing. */
        Step running(Action what) {
            return command == null ? this : new Step(action, warnings, command, cautions, skipped, what);
        }

        static Step of(String action) {
            return new Step(action, List.of(), null);
        }

        static Step of(String action, String command) {
            return new Step(action, List.of(), command);
        }

        /** Whether it gives up entries of a log. The skip of a snapshot loses nothing. */
        public boolean skipsEntries() {
            return skipped != null && !warnings.equals(beforeSkipOfSnapshot());
        }

        /** All that must be read before the command. */
        public String text() {
            return Stream.concat(
                                    Stream.of(actionAndWarnings()),
                                    cautions.stream().map(Caution::line))
                            .collect(Collectors.joining(" "))
                    + (preview() == null ? "" : " " + PREVIEW);
        }

        public String actionAndWarnings() {
            return Stream.concat(Stream.of(action), warnings.stream()).collect(Collectors.joining(" "));
        }

        /** The command that only shows what {@link #command} would do. */
        public @Nullable String preview() {
            return command != null && command.endsWith(YES)
                    ? command.substring(0, command.length() - YES.length())
                    : null;
        }
    }

    /**
     * The log that has failed.
     *
     * @param topic null if no command can address the log, as in an exported file
     */
    public record Log(
            LogKind kind, @Nullable String topic, @Nullable String subscription) {

        public static Log unnamed(LogKind kind) {
            return new Log(kind, null, null);
        }

        /** A coordinator needs no topic. */
        public static Log of(String name, @Nullable String topic, @Nullable String subscription) {
            LogKind kind = LogKind.of(name);
            return new Log(kind, kind == LogKind.COORDINATOR ? LogNaming.coordinatorTopic(name) : topic, subscription);
        }

        @Nullable
        String command(String verb) {
            if (topic == null) {
                return null;
            }
            return subscription == null
                    ? AdminCommands.onTopic("ack-recovery " + verb + " --topic", topic)
                    : AdminCommands.onSubscription(verb, topic, subscription);
        }

        @Nullable
        String skip(String verb) {
            String command = command(verb);
            return command == null
                    ? null
                    : command + (kind == LogKind.PENDING_ACKS ? "" : " --kind " + option(kind)) + YES;
        }

        /** The value of {@code --kind}. */
        public static String option(LogKind kind) {
            return switch (kind) {
                case PENDING_ACKS -> "subscription";
                case TRANSACTION_BUFFER -> "transaction_buffer";
                case COORDINATOR -> "transaction_coordinator";
            };
        }
    }

    /** A subscription or topic in the first line of a finding. */
    public static String nameOf(String topic, @Nullable String subscription) {
        return (subscription == null ? "" : subscription + " on ") + topic.replaceFirst("^persistent://", "");
    }

    /** The end of a finding. */
    public static String more(String section) {
        return "More: " + section;
    }

    /** The section of the manual for a recovery that has failed. */
    public static String sectionOf(Problem problem, boolean isRetrying) {
        return switch (problem) {
            case LOST, DAMAGED, MALFORMED -> "docs/operations.md#restore-or-skip-lost-data";
            case UNAVAILABLE -> "docs/storage.md#a-ledger-stays-unavailable";
            case SNAPSHOT_UNAVAILABLE -> "docs/storage.md#a-snapshot-stays-unavailable";
            case REFUSED, MOVED, OTHER ->
                isRetrying
                        ? "docs/operations.md#ackrecoverystuck"
                        : "docs/operations.md#a-recovery-stops-without-lost-data";
        };
    }

    static Advice inOrder(Step... steps) {
        return new Advice(List.of(steps));
    }

    /**
     * What a skip costs, and then its cautions.
     *
     * @param mayReturn whether the data is only unavailable
     */
    public static List<String> beforeSkip(LogKind kind, boolean mayReturn, CleanUp cleanUp) {
        return Stream.of(costOfSkip(kind, mayReturn), Caution.lines(new Caution.Skip(kind, mayReturn, cleanUp)))
                .flatMap(List::stream)
                .toList();
    }

    private static List<String> costOfSkip(LogKind kind, boolean mayReturn) {
        List<String> warnings = new ArrayList<>();
        warnings.add(
                switch (kind) {
                    case PENDING_ACKS -> GapPreviews.EFFECT_ON_MESSAGES;
                    case TRANSACTION_BUFFER ->
                        "After a skip, the messages in the gap are lost. A transaction whose end was among them is in doubt, and you must end it.";
                    case COORDINATOR -> "The coordinator can lose the outcome of transactions, or forget them.";
                });
        if (mayReturn && kind == LogKind.TRANSACTION_BUFFER) {
            warnings.add(
                    "The transactional messages in the gap stay hidden, also committed ones, even if the storage returns.");
        }
        return List.copyOf(warnings);
    }

    public static List<String> beforeSkipOfSnapshot() {
        return List.of("Nothing is lost, but consumers wait until the topic is read, even if the snapshot returns."
                + " A lost ledger anywhere in the topic stops this recovery.");
    }

    /** Follows the steps for several recoveries that go on by themselves. */
    public static Step toListRecoveries() {
        return Step.of("List all recoveries with their causes.", TOOL + "list").running(Action.of(Action.Name.LIST));
    }

    /** Takes the place of the retry of one recovery, if several have stopped with its problem. */
    public static Step toRetryAll(Step ofOne) {
        return new Step(
                        ofOne.action(),
                        List.of("This retries all stopped recoveries, and the clients of their topics reconnect."),
                        TOOL + "retry --all-stopped --all-brokers")
                .running(Action.of(Action.Name.RETRY_ALL));
    }

    /** For a finding about the Pulsar cluster that only the facts of a topic can decide. */
    public static Step toDiagnose(String topic) {
        return Step.of(
                        "Diagnose each topic that is named above, which prints the next step. This changes nothing.",
                        AdminCommands.onTopic("ack-recovery diagnose", topic))
                .running(Action.toDiagnose(topic));
    }

    public static Step toFindHanging() {
        return Step.of(
                        "List the hanging transactions, with the commands that end them. This changes nothing.",
                        TOOL + "find-hanging")
                .running(Action.of(Action.Name.FIND_HANGING));
    }

    public static Step forSilentCoordinators() {
        return Step.of("Resolve the findings above first. If this remains, find-hanging gives the reason.");
    }

    public static Advice forFullCoordinator(long coordinator) {
        return inOrder(
                Step.of(
                        "List its open transactions, and let their applications end the old ones. This changes nothing.",
                        "pulsar-admin transactions slow-transactions --coordinator-id " + coordinator + " --time 1s"),
                Step.of(
                        "If the applications need so many, raise maxActiveTransactionsPerCoordinator and restart the brokers."));
    }

    public static Step forBypassedGuards() {
        return Step.of("Upgrade Ack Recovery, or return to a tested release of Pulsar.");
    }

    public static Step toJoinCluster() {
        return Step.of("Unless the broker has just started, check its certificate, address and port.");
    }

    /** For a role that may not read all the facts. */
    public static Step toAskAnOperator() {
        return Step.of(
                "Ask an operator of the Pulsar cluster to run the same diagnosis, which shows a superuser more.");
    }

    public static Step forMissingBrokers() {
        return Step.of("If a broker is down, restart it, or wait: others take its topics when its metadata session has"
                + " expired. Otherwise correct what its line above says.");
    }

    public static Step forMissingPermit() {
        return Step.of("If the bookies are not busy, raise ackRecoverySupervisorMaxPermits.");
    }

    public static Step forBlockedThread() {
        return Step.of(
                "Diagnose it again. If nothing changes, a thread of its broker may be blocked: take a thread dump.");
    }

    public static Step whileReplaying() {
        return Step.of("Wait. An unload would start the replay over.");
    }

    public static Step toInitialiseCoordinators() {
        return Step.of("Run 'bin/pulsar initialize-transaction-coordinator-metadata' once, with the clusterName as"
                + " --cluster and the URL of the configuration store as --configuration-store.");
    }

    /** Takes the place of {@link #toAbort} while a transaction is too young to be suspect. */
    public static Step forYoungTransaction(String age) {
        return Step.of("Wait for its client. If it is still open at an age of " + age
                + ", diagnose again for the command that aborts it.");
    }

    /** For a transaction that its client can still commit. {@link #BEFORE_ABORT} must precede it. */
    public static Step toAbort(TxnId transaction) {
        return Step.of(IF_NOT_COMMITTING, AdminCommands.abort(transaction));
    }

    /** All steps without their commands. */
    public String text() {
        return steps.stream().map(Step::text).collect(Collectors.joining(" "));
    }
}
