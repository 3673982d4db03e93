package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.admin.Paragraph;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.SkipAdvice;
import io.ackrecovery.pulsar.operations.advice.AdviceViews;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives the skips of all findings to the last finding that adds one. So they follow every cause and every retry, and
 * a reader who opens only that finding sees their order and all lasting cautions of the diagnosis.
 */
final class WayOut {

    private WayOut() {}

    /** @param drafts all findings of one diagnosis, in the order of its output */
    static void addTo(List<Draft> drafts) {
        Set<Advice.Step> all = new LinkedHashSet<>();
        int last = -1;
        for (int index = 0; index < drafts.size(); index++) {
            if (all.addAll(drafts.get(index).skips)) {
                last = index;
            }
        }
        if (last < 0) {
            return;
        }
        drafts.subList(0, last).stream()
                .filter(draft -> !draft.skips.isEmpty())
                .forEach(draft -> draft.step(SkipAdvice.BELOW));
        List<Advice.Step> skips = SkipAdvice.sorted(all);
        List<Paragraph> cautions = new ArrayList<>(Stream.concat(
                        skips.stream().flatMap(WayOut::paragraphs),
                        drafts.stream().flatMap(Draft::details))
                .filter(Paragraph::lasts)
                .distinct()
                .toList());
        if (paragraphs(skips.get(0)).toList().containsAll(cautions)) {
            cautions.clear();
        } else {
            drafts.get(last).step(AdviceViews.step(SkipAdvice.READ_FIRST, cautions));
        }
        SkipAdvice.around(skips, cautions.stream().map(Paragraph::text).toList()).steps().stream()
                .map(AdviceViews::step)
                .forEach(drafts.get(last)::step);
    }

    private static Stream<Paragraph> paragraphs(Advice.Step step) {
        return AdviceViews.step(step).paragraphs().stream();
    }
}
