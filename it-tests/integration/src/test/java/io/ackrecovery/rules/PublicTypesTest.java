package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A public type cannot be removed after a release, so none is added by accident. */
class PublicTypesTest {
    /** What {@link PublicTypes#main} prints for release 1.0.0. */
    private static final String RELEASED = "it-tests/integration/src/test/resources/released-types.txt";

    @Test
    void aNewTypeIsInternalUnlessTheManualTeachesIt() throws IOException {
        List<String> released = Project.read(RELEASED).lines().toList();
        String manual = Project.libraryManual();
        List<PublicTypes.Type> types = PublicTypes.of(Project.ROOT);

        assertThat(types)
                .extracting(PublicTypes.Type::fullName)
                .contains("io.ackrecovery.supervisor.RecoveryCommand.Halt");
        assertThat(types.stream()
                        .filter(type -> !released.contains(type.fullName()))
                        // Java keeps the cases of a sealed interface in the package of that interface.
                        .filter(type -> type.caseOf().filter(released::contains).isEmpty())
                        .filter(type -> !Pattern.compile("\\b" + Pattern.quote(type.name()) + "\\b")
                                .matcher(manual)
                                .find())
                        .map(PublicTypes.Type::fullName))
                .as(
                        "make these types package-private, move them to an internal package, or teach them in docs/libraries")
                .isEmpty();
    }
}
