package io.ackrecovery.distribution;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the relative links in Markdown pages, and the references to the manual in other files. */
final class Links {

    private static final Pattern LINK = Pattern.compile("]\\(([^):]+)\\)");
    private static final Pattern REFERENCE = Pattern.compile("(?<![\\w/])(docs/[\\w/-]+\\.md(#[\\w-]+)?)");
    private static final Pattern CODE = Pattern.compile("(?s)```.*?```");
    private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.+)$");
    private static final Pattern TEXT_FILE = Pattern.compile("[^.]+|.+\\.(md|java|conf|ya?ml|json|js|html|xml|sh)");
    private static final Pattern IGNORED_FOLDER = Pattern.compile("target|\\.(?!ci$|github$).*");

    /** The target is relative to the base, and may end with an anchor. */
    record Link(Path source, Path base, String target) {

        boolean isDead() {
            String[] parts = target.split("#", 2);
            Path file = parts[0].isEmpty() ? source : base.resolve(parts[0]);
            return !Files.exists(file) || (parts.length == 2 && anchors(file).noneMatch(parts[1]::equals));
        }
    }

    private Links() {}

    static List<Link> below(Path root) {
        return textFiles(root).flatMap(file -> in(file, root)).toList();
    }

    private static Stream<Link> in(Path file, Path root) {
        return file.toString().endsWith(".md")
                ? matches(LINK, prose(file)).map(target -> new Link(file, file.getParent(), target))
                : matches(REFERENCE, read(file)).map(target -> new Link(file, root, target));
    }

    /** As GitHub derives them from headings. */
    private static Stream<String> anchors(Path page) {
        return matches(HEADING, prose(page))
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w -]", "")
                        .replace(' ', '-'));
    }

    /** Does not enter build folders, whose files come and go while other tests run. */
    private static Stream<Path> textFiles(Path folder) {
        return Stream.of(folder.toFile().listFiles()).flatMap(file -> {
            if (file.isDirectory()) {
                return IGNORED_FOLDER.matcher(file.getName()).matches() ? Stream.empty() : textFiles(file.toPath());
            }
            return TEXT_FILE.matcher(file.getName()).matches() ? Stream.of(file.toPath()) : Stream.empty();
        });
    }

    private static Stream<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1));
    }

    private static String prose(Path page) {
        return CODE.matcher(read(page)).replaceAll("");
    }

    private static String read(Path file) {
        try {
            return new String(Files.readAllBytes(file), UTF_8);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }
}
