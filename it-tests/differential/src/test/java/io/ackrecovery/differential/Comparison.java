package io.ackrecovery.differential;

import io.ackrecovery.differential.Answer.Done;
import io.ackrecovery.differential.Answer.Refused;
import io.ackrecovery.differential.Verdict.BothRight;
import io.ackrecovery.differential.Verdict.Failure;
import io.ackrecovery.differential.Verdict.Kind;
import io.ackrecovery.differential.Verdict.KnownDefects;
import io.ackrecovery.differential.Verdict.OnlyStockWrong;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.IntStream;

/** The answers of both brokers to a sequence. A list ends early after {@link Failed}. */
record Comparison(Sequence sequence, List<Answer> stock, List<Answer> ours) implements Outcome<Sequence> {

    /**
     * @param causes the defects that account for the deviation on a stock broker
     * @param excuses those that account for it despite the plug-in's corrections
     */
    private record Finding(
            int index, Deviation deviation, Set<Defect> causes, Set<Defect> excuses, Messages cancelling) {}

    @Override
    public Verdict verdict() {
        List<Finding> ofStock = findings(stock);
        Set<Defect> defects = EnumSet.noneOf(Defect.class);
        for (Finding finding : findings(ours)) {
            if (isComparable(finding) && isStockRight(finding, ofStock)) {
                return new Failure(Kind.WORSE_THAN_STOCK, finding.index(), finding.deviation(), finding.causes());
            }
            if (finding.causes().isEmpty()) {
                return new Failure(Kind.UNNAMED_DEFECT, finding.index(), finding.deviation(), Set.of());
            }
            if (finding.excuses().isEmpty()) {
                return new Failure(Kind.UNCORRECTED_DEFECT, finding.index(), finding.deviation(), finding.causes());
            }
            defects.addAll(finding.excuses());
        }
        if (!defects.isEmpty()) {
            return new KnownDefects(defects);
        }
        return ofStock.isEmpty() ? new BothRight() : new OnlyStockWrong();
    }

    @Override
    public Comparison withStockAsOurs() {
        return new Comparison(sequence, stock, stock);
    }

    private List<Finding> findings(List<Answer> answers) {
        Model model = new Model(sequence.topic(), sequence.settings());
        Exposure exposure = new Exposure(sequence, model, Corrections.NONE);
        Exposure corrected = new Exposure(sequence, model, Corrections.ofPlugin(sequence.settings()));
        List<Operation> operations = sequence.operations();
        List<Finding> findings = new ArrayList<>();
        for (int i = 0; i < answers.size(); i++) {
            exposure.apply(operations.get(i), answers.get(i));
            corrected.apply(operations.get(i), answers.get(i));
            for (Deviation deviation : model.check(operations.get(i), answers.get(i))) {
                findings.add(new Finding(
                        i,
                        deviation,
                        exposure.explain(operations.get(i), answers.get(i), deviation),
                        corrected.explain(operations.get(i), answers.get(i), deviation),
                        exposure.cancelling(deviation.symptom())));
            }
            model.apply(operations.get(i), answers.get(i));
        }
        return findings;
    }

    /** Once only one broker has accepted an acknowledgement, they no longer run the same history. */
    private boolean isComparable(Finding finding) {
        Model model = new Model(sequence.topic(), sequence.settings());
        List<Operation> operations = sequence.operations();
        return finding.index() < stock.size()
                && IntStream.range(0, finding.index())
                        .allMatch(i -> stock.get(i) instanceof Refused == ours.get(i) instanceof Refused
                                && model.ordinaryAcks(operations.get(i), stock.get(i))
                                        .equals(model.ordinaryAcks(operations.get(i), ours.get(i))));
    }

    /** Judges by entry: once a broker is wrong about a batch, its state says nothing about the rest of that batch. */
    private boolean isStockRight(Finding finding, List<Finding> ofStock) {
        if (ofStock.stream()
                .anyMatch(other ->
                        other.index() == finding.index() && other.deviation().equals(finding.deviation()))) {
            return false;
        }
        if (isOffsetInBacklog(finding, ofStock) || isRefusedForLostMessage(finding)) {
            return false;
        }
        Messages wrong = Messages.union(ofStock.stream()
                .filter(other -> other.index() <= finding.index())
                .map(Finding::deviation)
                .filter(Deviation::exact)
                .map(Deviation::messages));
        return !finding.deviation()
                .followsFrom(sequence.topic()
                        .wholeEntries(wrong.plus(lostByStockWhilePending(finding.index())))
                        .plus(finding.cancelling()));
    }

    /**
     * The model lets a broker withhold what is pending cumulatively, but Pulsar never does. So if only stock has not
     * delivered such a message, its replay has acknowledged it.
     */
    private Messages lostByStockWhilePending(int before) {
        Model model = new Model(sequence.topic(), sequence.settings());
        Messages lost = Messages.NONE;
        for (int i = 0; i < before; i++) {
            if (stock.get(i) instanceof Answer.Delivered reference
                    && ours.get(i) instanceof Answer.Delivered delivered) {
                Messages onlyPending = model.pendingCumulatively()
                        .minus(model.possiblyAcknowledged())
                        .minus(model.pending());
                lost = lost.plus(onlyPending.within(delivered.messages()).minus(reference.messages()));
            }
            model.apply(sequence.operations().get(i), stock.get(i));
        }
        return lost;
    }

    /** Stock refuses a whole list for a message that it has lost, so it never checks the conflict that Pulsar misses. */
    private boolean isRefusedForLostMessage(Finding finding) {
        return finding.causes().equals(Set.of(Defect.BATCH_CONFLICT_MISSED))
                && sequence.operations().get(finding.index()) instanceof Operation.TxnAck list
                && IntStream.range(0, finding.index())
                        .mapToObj(this::deliveredOnlyByOurs)
                        .anyMatch(list.messages().minus(finding.deviation().messages())::intersects);
    }

    /** Whether the two backlogs differ by no more than the entries that stock got wrong in the opposite direction. */
    private boolean isOffsetInBacklog(Finding finding, List<Finding> ofStock) {
        Messages opposite = Messages.union(ofStock.stream()
                .filter(other -> other.index() < finding.index())
                .map(Finding::deviation)
                .filter(other ->
                        other.exact() && other.symptom() != finding.deviation().symptom())
                .map(Deviation::messages));
        return stock.get(finding.index()) instanceof Answer.Entries reference
                && ours.get(finding.index()) instanceof Answer.Entries backlog
                && Math.abs(backlog.count() - reference.count())
                        <= sequence.topic()
                                .entriesOf(opposite.plus(justDeliveredOnlyByOurs(finding)))
                                .size();
    }

    /** That step has its own verdict. After a rewind, the model allows both answers. */
    private Messages justDeliveredOnlyByOurs(Finding finding) {
        return finding.index() > 0 && finding.deviation().symptom() == Deviation.Symptom.FORGOTTEN
                ? deliveredOnlyByOurs(finding.index() - 1)
                : Messages.NONE;
    }

    private Messages deliveredOnlyByOurs(int step) {
        return stock.get(step) instanceof Answer.Delivered reference
                        && ours.get(step) instanceof Answer.Delivered delivered
                ? delivered.messages().minus(reference.messages())
                : Messages.NONE;
    }

    /** The steps up to the failure, if there is one, with the answers. */
    @Override
    public String describe() {
        Verdict verdict = verdict();
        StringJoiner lines = new StringJoiner("\n  ");
        lines.add("Seed " + sequence.seed() + ": " + verdict);
        lines.add(sequence.type() + (sequence.sendsBatchSize() ? "" : ", no batch_size") + ", " + sequence.settings());
        lines.add(sequence.topic().toString());
        int steps = verdict instanceof Failure failure ? failure.index() + 1 : ours.size();
        for (int i = 0; i < steps; i++) {
            lines.add("%2d %s%s"
                    .formatted(sequence.numbers().get(i), sequence.operations().get(i), answers(i)));
        }
        return lines.toString();
    }

    private String answers(int index) {
        Answer ofStock = stock.get(Math.min(index, stock.size() - 1));
        if (!ofStock.equals(ours.get(index))) {
            return " -> stock " + ofStock + ", ours " + ours.get(index);
        }
        return ofStock instanceof Done ? "" : " -> " + ofStock;
    }
}
