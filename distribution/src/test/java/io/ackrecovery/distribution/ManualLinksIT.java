package io.ackrecovery.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.distribution.Links.Link;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The links of the source checkout. {@link ReleaseArchiveIT} checks those of the release. */
class ManualLinksIT {

    @Test
    void pagesAlertsAndMessagesHaveNoDeadLink() {
        assertThat(Links.below(Path.of("..")))
                .anyMatch(link -> link.source().endsWith("README.md"))
                .anyMatch(link -> link.source().endsWith("alerts.yml"))
                .anyMatch(link -> link.source().endsWith("Settings.java"))
                .anyMatch(link -> link.source().endsWith("released/links.yml"))
                .filteredOn(Link::isDead)
                .isEmpty();
    }

    @Test
    void anOperatorIsNeverSentToThePagesForDevelopers() {
        Path manual = Path.of("..", "docs");

        assertThat(Links.below(manual))
                .filteredOn(link -> manual.equals(link.source().getParent()))
                .filteredOn(link -> !link.source().endsWith("README.md"))
                .isNotEmpty()
                .filteredOn(link -> link.target().contains("development/"))
                .isEmpty();
    }

    @Test
    void aMissingPageOrHeadingIsFound(@TempDir Path root) throws IOException {
        Files.writeString(root.resolve("page.md"), """
                ## 1. The `audit`
                [a](#1-the-audit) [b](page.md#1-the-audit) [c](https://example.org) [d](#comment) [e](gone.md)
                ```
                # comment
                ```
                """);
        Files.writeString(root.resolve("Message.java"), "\"see docs/install.md.\"");

        assertThat(Links.below(root))
                .filteredOn(Link::isDead)
                .extracting(Link::target)
                .containsExactlyInAnyOrder("#comment", "gone.md", "docs/install.md");
    }
}
