package io.ackrecovery.it.support;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Checks a page against the Web Content Accessibility Guidelines 2.2, level AA, with axe-core. */
public final class Accessibility {

    private static final String RUN = """
            return axe.run(document, {runOnly: ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa', 'wcag22aa']})
              .then(({violations}) => violations.flatMap(({id, nodes}) =>
                nodes.map(({target, failureSummary}) => `${id}: ${target.join(' ')}: ${failureSummary}`)))
            """;

    private Accessibility() {}

    /** Returns the violations on the page as it is shown now, including the contrast of text. */
    public static List<String> violations(Browser browser) throws IOException {
        if (!browser.script("return 'axe' in window").asBoolean()) {
            browser.script(axe());
        }
        List<String> violations = new ArrayList<>();
        browser.script(RUN).forEach(violation -> violations.add(violation.asText()));
        return violations;
    }

    private static String axe() throws IOException {
        try (InputStream script = Accessibility.class.getResourceAsStream("/axe.min.js")) {
            return new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
