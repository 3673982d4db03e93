package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.RecoveryFilter.NAMESPACE;
import static io.ackrecovery.pulsaradmin.RecoveryFilter.SUBSCRIPTION;
import static io.ackrecovery.pulsaradmin.RecoveryFilter.TOPIC;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.operations.text.Wrapping;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.admin.cli.extensions.CommandExecutionContext;
import org.apache.pulsar.admin.cli.extensions.CustomCommand;
import org.apache.pulsar.admin.cli.extensions.CustomCommandFactory;
import org.apache.pulsar.admin.cli.extensions.CustomCommandGroup;
import org.apache.pulsar.admin.cli.extensions.ParameterDescriptor;
import org.apache.pulsar.admin.cli.extensions.ParameterType;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** The commands {@code pulsar-admin ack-recovery ...}. */
public final class AckRecoveryCommands implements CustomCommandFactory, CustomCommandGroup {

    private static final String PHASE = "--phase";
    private static final String ALL_STOPPED = "--all-stopped";
    private static final String YES = "--yes";
    private static final String SNAPSHOT = "--snapshot";
    private static final String UNAVAILABLE = "--unavailable";
    private static final String JSON = "--json";
    private static final String TRANSACTION = "--transaction";
    private static final String ALL_DECIDED = "--all-decided";
    private static final String COMMIT = "--commit";
    private static final String ABORT = "--abort";
    private static final String TOPICS = "--topics";
    private static final String GIVE_UP = "--give-up";
    private static final String SEARCH = "--search";
    private static final String ACCEPT_LOSS = "--accept-loss";
    private static final String KIND = "--kind";
    private static final List<String> KINDS = List.of("subscription", "transaction_buffer", "transaction_coordinator");
    private static final String NO_MATCH = "No recovery matches; a broker only has those of loaded topics";

    /** Without a topic, these commands cover all brokers only on request. */
    private static final List<String> CHANGES = List.of("retry", "skip");

    /** Options by name. The value of an option that is not given is null or false. */
    private interface Action {
        void run(Map<String, Object> options, Recoveries recoveries, Output out) throws Exception;
    }

    private record Command(
            String name, String description, List<ParameterDescriptor> parameters, Output text, Action action)
            implements CustomCommand {

        /** Only an exception changes the exit code. */
        @Override
        public boolean execute(Map<String, Object> options, CommandExecutionContext context) throws Exception {
            FullReleaseNote note = new FullReleaseNote();
            boolean json = isSet(options, JSON);
            Output output = new Output(json ? text.out() : note.watch(text.out()), json, text.width());
            boolean wide = !CHANGES.contains(name) || options.get(TOPIC) != null;
            try {
                action.run(options, new Recoveries(context.getPulsarAdmin(), Scope.Wanted.of(options, wide)), output);
            } catch (PulsarAdminException failed) {
                note.read(String.valueOf(failed.getMessage()));
                // Only our own refusals have no status.
                throw failed.getStatusCode() != 0
                        ? failed
                        : refusal(String.valueOf(failed.getMessage())
                                .lines()
                                .flatMap(line -> Wrapping.lines("", 2, line, output.width()).stream())
                                .toArray(String[]::new));
            } finally {
                // Scripts read the standard output.
                note.printIfNeeded(System.err, output.width());
            }
            return true;
        }
    }

    private final Output out;

    /** Called by {@code pulsar-admin}. */
    public AckRecoveryCommands() {
        this(new Output(System.out, false));
    }

    AckRecoveryCommands(Output out) {
        this.out = out;
    }

    @Override
    public List<CustomCommandGroup> commandGroups(CommandExecutionContext context) {
        return List.of(this);
    }

    @Override
    public String name() {
        return "ack-recovery";
    }

    @Override
    public String description() {
        return "Transaction recoveries by the plug-in Ack Recovery";
    }

    @Override
    public List<CustomCommand> commands(CommandExecutionContext context) {
        return List.of(
                new Command(
                        "diagnose",
                        "Says what is wrong in the Pulsar cluster, or why the consumers of a topic get nothing, and what"
                                + " to do. Changes nothing",
                        List.of(
                                Diagnose.topic(),
                                option("Only this subscription", SUBSCRIPTION, "-s"),
                                flag("Exit with 1 if there is a finding", Diagnose.FAIL_ON_FINDINGS),
                                flag("Print JSON", JSON)),
                        out,
                        (options, recoveries, output) -> new Diagnose(recoveries.api(), output).run(options)),
                new Command(
                        "list",
                        "Lists recoveries",
                        parameters(option("Only this phase, for example stopped", PHASE)),
                        out,
                        AckRecoveryCommands::list),
                new Command(
                        "status", "Shows recoveries with their gaps", parameters(), out, AckRecoveryCommands::status),
                new Command(
                        "retry",
                        "Retries stopped recoveries",
                        parameters(flag("Retry all stopped recoveries", ALL_STOPPED)),
                        out,
                        AckRecoveryCommands::retry),
                new Command(
                        "skip",
                        "Shows what a stopped recovery or a topic has lost and, with --yes, continues without it",
                        parameters(
                                flag("Skip the lost data permanently", YES),
                                flag("Skip in every stopped recovery of the --kind", ALL_STOPPED),
                                flag("Skip only unavailable snapshots: read their whole topics instead", SNAPSHOT),
                                flag(
                                        "Skip entries that stay unavailable. After lost disks, use repair instead",
                                        UNAVAILABLE),
                                option("Only this kind: " + String.join(", ", KINDS), KIND)),
                        out,
                        AckRecoveryCommands::skip),
                new Command(
                        "repair",
                        "Shows what was lost with the disks of bookies and, with --yes, lets everything load without it",
                        List.of(
                                option(
                                        "The bookies whose data is gone: ids separated by commas, or lines of listbookies",
                                        Repair.BOOKIES,
                                        "--bookie"),
                                option(
                                        "Only this namespace, TENANT/NAMESPACE. The coordinators are in pulsar/system",
                                        NAMESPACE,
                                        "-n"),
                                option(
                                        "The compacted ledgers that you choose: TOPIC=LEDGER or TOPIC=none, separated by commas",
                                        Repair.COMPACTED),
                                flag("Give up the lost data permanently", YES),
                                flag("Print JSON", JSON)),
                        out,
                        (options, recoveries, output) ->
                                new Repair(recoveries.api(), output).run(options, isSet(options, YES))),
                new Command(
                        "history",
                        "Shows the stored skips, losses, repairs and ended transactions of all brokers, the latest first",
                        List.of(
                                option("Only this topic or partitioned topic", TOPIC, "-t"),
                                option("Only this namespace, TENANT/NAMESPACE", NAMESPACE, "-n"),
                                flag("Print JSON", JSON)),
                        out,
                        (options, recoveries, output) -> new History(recoveries.api(), output).run(options)),
                new Command(
                        "find-hanging",
                        "Lists the transactions that do not end, on all brokers",
                        List.of(flag("Print JSON", JSON)),
                        out,
                        (options, recoveries, output) -> new FindHanging(recoveries.api(), output).run()),
                new Command(
                        "end-transaction",
                        "Commits or aborts transactions that hang, or that a skip has left in doubt",
                        parameters(
                                option(
                                        "The transaction, for example (0,12), or several separated by commas",
                                        TRANSACTION),
                                flag(
                                        "End each hanging transaction whose decision the evidence proves, and list the others",
                                        ALL_DECIDED),
                                flag("Commit it", COMMIT),
                                flag("Abort it", ABORT),
                                option("Load these topics first, separated by commas", TOPICS),
                                flag("End it without the topics that were deleted or terminated", GIVE_UP),
                                flag(
                                        "Read all logs of the Pulsar cluster again, or although the end does not need that",
                                        SEARCH),
                                flag(
                                        "End it although messages can be lost, and without a search unless --search is given",
                                        ACCEPT_LOSS),
                                flag("End it; otherwise only show what it holds", YES)),
                        out,
                        AckRecoveryCommands::endTransaction));
    }

    private static List<ParameterDescriptor> parameters(ParameterDescriptor... more) {
        List<ParameterDescriptor> parameters = new ArrayList<>(List.of(more));
        parameters.add(option("Only this topic or partitioned topic", TOPIC, "-t"));
        parameters.add(option("Only this subscription", SUBSCRIPTION, "-s"));
        parameters.add(option("Only this namespace, TENANT/NAMESPACE", NAMESPACE, "-n"));
        parameters.add(option("Only the broker with this id, HOST:PORT", Scope.BROKER));
        parameters.add(
                flag("Cover all brokers; the default, except for retry and skip without --topic", Scope.ALL_BROKERS));
        parameters.add(flag("Print JSON", JSON));
        return parameters;
    }

    private static ParameterDescriptor option(String description, String... names) {
        return ParameterDescriptor.builder()
                .names(List.of(names))
                .description(description)
                .type(ParameterType.STRING)
                .build();
    }

    private static ParameterDescriptor flag(String description, String name) {
        return ParameterDescriptor.builder()
                .names(List.of(name))
                .description(description)
                .type(ParameterType.BOOLEAN_FLAG)
                .build();
    }

    private static boolean isSet(Map<String, Object> options, String flag) {
        return Boolean.TRUE.equals(options.get(flag));
    }

    private static void list(Map<String, Object> options, Recoveries recoveries, Output out) throws Exception {
        RecoveryFilter filter = RecoveryFilter.of(options);
        List<JsonNode> found = recoveries.find(filter, (String) options.get(PHASE));
        out.table(found);
        if (found.isEmpty()) {
            requireMatch(filter, recoveries);
        }
        recoveries.requireComplete();
    }

    /** A misspelled name must not look like a topic without stopped recoveries. */
    private static void requireMatch(RecoveryFilter filter, Recoveries recoveries) throws Exception {
        if (!filter.isEmpty() && recoveries.find(filter, null).isEmpty()) {
            recoveries.requireComplete();
            throw refusal(NO_MATCH);
        }
    }

    private static void status(Map<String, Object> options, Recoveries recoveries, Output out) throws Exception {
        RecoveryFilter filter = RecoveryFilter.of(options);
        if (filter.isEmpty()) {
            throw refusal("Specify --topic, --subscription or --namespace");
        }
        List<JsonNode> details = recoveries.api().forEach(recoveries.find(filter, null), recoveries::details);
        if (details.isEmpty()) {
            recoveries.requireComplete();
            throw refusal(NO_MATCH);
        }
        out.details(details);
        Cautions.printForDoubts(recoveries.api(), details, out);
        recoveries.requireComplete();
    }

    private static void retry(Map<String, Object> options, Recoveries recoveries, Output out) throws Exception {
        RecoveryFilter filter = RecoveryFilter.of(options);
        if (filter.isEmpty() != isSet(options, ALL_STOPPED)) {
            throw refusal("Specify either --topic, --subscription or --namespace, or --all-stopped");
        }
        int retried = 0;
        List<JsonNode> refused = new ArrayList<>();
        for (JsonNode result : recoveries.retry(filter)) {
            retried += result.path("retried").asInt();
            result.path("refused").forEach(refused::add);
        }
        out.retried(retried, refused);
        if (!refused.isEmpty()) {
            List<String> lines = new ArrayList<>();
            lines.add(refused.size() + " of " + (retried + refused.size()) + " recoveries cannot be retried:");
            refused.forEach(recovery -> lines.add(
                    Output.name(recovery) + ": " + recovery.path("error").asText()));
            lines.addAll(recoveries.scope().missing());
            throw refusal(lines.toArray(String[]::new));
        }
        recoveries.requireComplete("These brokers may still have stopped recoveries:");
        if (retried == 0) {
            requireMatch(filter, recoveries);
        }
    }

    /** pulsar-admin prints both the message and the HTTP error, of which there is none. */
    static PulsarAdminException refusal(String... lines) {
        return new PulsarAdminException(
                Stream.of(lines).map(Output::escaped).collect(Collectors.joining("\n")), null, "", 0);
    }

    private static void endTransaction(Map<String, Object> options, Recoveries recoveries, Output out)
            throws Exception {
        String transaction = (String) options.get(TRANSACTION);
        boolean commit = isSet(options, COMMIT);
        boolean abort = isSet(options, ABORT);
        boolean allDecided = isSet(options, ALL_DECIDED);
        if (allDecided
                && (transaction != null
                        || commit
                        || abort
                        || options.get(TOPICS) != null
                        || isSet(options, ACCEPT_LOSS))) {
            throw refusal(
                    "--all-decided follows the evidence: omit --transaction, --commit, --abort, --topics and --accept-loss");
        }
        if (!allDecided && (transaction == null || commit == abort && (commit || isSet(options, YES)))) {
            throw refusal("Specify --transaction, and either --commit or --abort. Or specify --all-decided");
        }
        if (!RecoveryFilter.of(options).isEmpty() || options.get(Scope.BROKER) != null) {
            throw refusal(
                    "A transaction ends everywhere: use --topics, not --topic, --subscription, --namespace or --broker");
        }
        List<String> ids = transaction == null ? List.of() : EndTransactions.parseIds(transaction);
        Optional<String> decision =
                commit == abort ? Optional.empty() : Optional.of(commit ? RulingText.COMMIT : RulingText.ABORT);
        Map<String, Object> command = new TreeMap<>(Map.of(
                "transactions", ids,
                "allDecided", allDecided,
                "topics", options.get(TOPICS) instanceof String list ? EndTransactions.parseTopics(list) : List.of(),
                "giveUp", isSet(options, GIVE_UP),
                "search", isSet(options, SEARCH),
                "acceptLoss", isSet(options, ACCEPT_LOSS),
                "confirmed", isSet(options, YES)));
        decision.ifPresent(end -> command.put("decision", end));
        JsonNode report = new EndTransactions(recoveries.api()).run(command);
        Optional<String> error = new EndText(out, report, decision, isSet(options, YES)).print();
        if (error.isPresent()) {
            throw refusal(error.get());
        }
    }

    /** Loses nothing, so it takes any number of topics. */
    private static void skipSnapshots(Map<String, Object> options, Recoveries recoveries, Output out) throws Exception {
        RecoveryFilter filter = RecoveryFilter.of(options);
        if (filter.isEmpty()) {
            throw refusal("Specify --topic or --namespace");
        }
        List<JsonNode> skippable = recoveries.find(filter, null).stream()
                .filter(recovery -> recovery.path("skippable").asBoolean() && !recovery.has("subscription"))
                .toList();
        Set<JsonNode> done = ConcurrentHashMap.newKeySet();
        try {
            recoveries
                    .api()
                    .forEach(
                            skippable,
                            recovery -> skipSnapshot(recoveries, recovery, isSet(options, YES)) && done.add(recovery));
        } catch (Exception failed) {
            out.table(skippable.stream().filter(done::contains).toList());
            out.note("The command has stopped after these topics. Repeat it for the others.");
            throw failed;
        }
        List<JsonNode> waiting = skippable.stream().filter(done::contains).toList();
        if (waiting.isEmpty()) {
            recoveries.requireComplete();
            throw refusal("No topic that matches waits for its snapshot");
        }
        out.table(waiting);
        out.note(
                isSet(options, YES)
                        ? "These topics are read from their first message."
                        : "Nothing was skipped. Repeat the command with " + recoveries.confirmation()
                                + " to read these topics from their first message. Their consumers wait until that is done.");
        out.note("More: docs/storage.md#a-snapshot-stays-unavailable");
        recoveries.requireComplete();
    }

    /** Returns false, and skips nothing, if the recovery waits for anything else. */
    private static boolean skipSnapshot(Recoveries recoveries, JsonNode recovery, boolean confirmed) throws Exception {
        JsonNode preview = recoveries.preview(recovery);
        boolean isSnapshot = preview.path("gap").path("where").asText().equals("snapshot");
        if (isSnapshot && confirmed) {
            recoveries.skip(recovery, preview);
        }
        return isSnapshot;
    }

    private static void skip(Map<String, Object> options, Recoveries recoveries, Output out) throws Exception {
        if (isSet(options, SNAPSHOT) && isSet(options, UNAVAILABLE)) {
            throw refusal("Specify either --snapshot or --unavailable");
        }
        if (isSet(options, ALL_STOPPED)
                && (options.get(KIND) == null || isSet(options, SNAPSHOT) || isSet(options, UNAVAILABLE))) {
            throw refusal("--all-stopped needs --kind, and neither --snapshot nor --unavailable");
        }
        if (isSet(options, SNAPSHOT)) {
            skipSnapshots(options, recoveries, out);
            return;
        }
        Optional<String> kind = Optional.ofNullable((String) options.get(KIND));
        if (kind.isPresent() && !KINDS.contains(kind.get())) {
            throw refusal("--kind must be one of " + String.join(", ", KINDS));
        }
        if (isSet(options, ALL_STOPPED)) {
            new SkipAll(recoveries, out, kind.orElseThrow(), isSet(options, YES)).run(RecoveryFilter.of(options));
            return;
        }
        if (isSet(options, UNAVAILABLE)) {
            new SkipUnavailable(recoveries, out, RecoveryFilter.of(options), kind).run(isSet(options, YES));
            return;
        }
        List<JsonNode> stopped;
        try {
            stopped = recoveries.findStopped(RecoveryFilter.of(options), kind);
        } catch (StoppedRecoveries.NoneStopped none) {
            if (!none.namesTopic) {
                throw none;
            }
            new SkipInTopic(recoveries, out, RecoveryFilter.of(options).topic()).run(isSet(options, YES), none);
            return;
        }
        if (stopped.size() > 1) {
            throw refusal(stopped.size()
                    + " stopped recoveries match; select one with --topic, and --subscription or --kind");
        }
        JsonNode recovery = stopped.get(0);
        if (StoppedRecoveries.retriesMissingObject(recovery)) {
            new SkipUnavailable(recoveries, out, RecoveryFilter.of(options), kind)
                    .skip(() -> recovery, isSet(options, YES));
            return;
        }
        JsonNode preview = recoveries.finishedPreview(recovery);
        out.document(preview);
        SkipText text = new SkipText(out, recovery, preview);
        if (isSet(options, YES)) {
            recoveries.skip(recovery, preview);
            text.printResult(SkipResult.await(recoveries, recovery, preview));
        } else {
            text.printPreview(recoveries.confirmation());
        }
    }
}
