package io.ackrecovery.pulsar.operations.advice;

import io.ackrecovery.admin.hanging.AdvisedRuling;
import io.ackrecovery.admin.hanging.RulingView;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.store.internal.Decision;
import java.util.List;

/** Turns a {@link Ruling} into the answer of the admin API, from which pulsar-admin and the dashboard take their words. */
public final class RulingViews {

    private RulingViews() {}

    public static AdvisedRuling of(Ruling ruling) {
        EndAdvice advice = EndAdvice.of(ruling);
        return new AdvisedRuling(
                new RulingView(
                        ruling.outcome().toString(),
                        ruling.decision().map(Decision::toString).orElse(null),
                        ruling.reason(),
                        advice.unexamined().orElse(null),
                        ruling.needsSearch(),
                        view(ruling, Decision.COMMIT),
                        view(ruling, Decision.ABORT),
                        ruling.evidence(),
                        ruling.idMayBeReused(),
                        ruling.proven().isPresent(),
                        advice.stopsClients()),
                new AdvisedRuling.Advice(
                        advice.explanation(),
                        advice.notes(),
                        view(advice, Decision.COMMIT),
                        view(advice, Decision.ABORT),
                        advice.section(),
                        AdviceViews.explanation(advice)));
    }

    private static RulingView.End view(Ruling ruling, Decision decision) {
        EndAdvice advice = EndAdvice.of(ruling);
        Ruling.End end = ruling.end(decision);
        return new RulingView.End(
                end.refusal().orElse(null),
                end.acknowledgements().toString(),
                advice.effectWithCautions(decision) + " " + Advice.more(advice.section()),
                !ruling.offers(decision));
    }

    private static AdvisedRuling.End view(EndAdvice advice, Decision decision) {
        List<Caution> cautions = advice.cautions(List.of(decision));
        return new AdvisedRuling.End(
                advice.action(decision),
                advice.effect(decision),
                cautions.stream().map(Caution::line).toList(),
                cautions.stream().filter(Caution::lasts).map(Caution::line).toList());
    }
}
