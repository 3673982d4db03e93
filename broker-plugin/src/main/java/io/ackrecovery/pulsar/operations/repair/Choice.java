package io.ackrecovery.pulsar.operations.repair;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** States what {@code --compacted} keeps and loses in a topic that is {@link Damage.Trait#CHOSEN}: a pure function. */
record Choice(Damage topic) {

    String consequence() {
        return topic.candidates().stream()
                .filter(this::adopts)
                .findAny()
                .map(this::ofLedger)
                .orElseGet(this::ofNone);
    }

    boolean adopts(Candidate candidate) {
        return topic.compactedId().equals(Optional.of(candidate.id()));
    }

    private String ofLedger(Candidate chosen) {
        List<String> sentences = new ArrayList<>();
        sentences.add(topic + " gets the compacted " + chosen + " for its messages up to " + topic.horizon() + ".");
        if (chosen.lastMessage().filter(chosen.compactedTo()::isAfter).isPresent()) {
            sentences.add("That ledger ends before " + chosen.compactedTo() + ", which loses nothing if the last "
                    + contents() + " were deleted. If its compaction was interrupted, later " + contents()
                    + " whose messages the topic no longer has are lost.");
        }
        if (!others().isEmpty()) {
            sentences.add(
                    "The repair gives up " + names(others()) + ": " + contents() + " that are only there are lost.");
        }
        if (others().stream().anyMatch(other -> other.id() > chosen.id())) {
            sentences.add("A newer ledger exists, so older values and deleted " + contents() + " can come back.");
        }
        sentences.add("The next compaction DELETES ledger " + chosen.id()
                + (chosen.isListed() ? "." : ", even if another Pulsar cluster uses it."));
        return String.join(" ", sentences);
    }

    /** The horizon is then the position before the topic's first entry. */
    private String ofNone() {
        boolean isAllTrimmed = !others().isEmpty()
                && others().stream().noneMatch(each -> each.adopted().horizon().isAfter(topic.horizon()));
        return "With none, " + topic + " gives up " + (others().isEmpty() ? "its compacted ledger" : names(others()))
                + " for good. The topic has only its messages from ledger "
                + topic.horizon().ledgerId() + " on, so "
                + (isAllTrimmed
                        ? "All these " + contents() + " are lost, unless they were written again."
                        : contents() + " that were last written before that are lost.");
    }

    private List<Candidate> others() {
        return topic.candidates().stream()
                .filter(each -> !adopts(each) && each.readableEntries() > 0)
                .toList();
    }

    private static String names(List<Candidate> ledgers) {
        return ledgers.stream().map(Candidate::toString).collect(Collectors.joining(" and "));
    }

    private String contents() {
        return switch (topic.kind()) {
            case SNAPSHOTS -> "snapshots";
            case TOPIC_POLICIES -> "topic policies";
            default -> "keys";
        };
    }
}
