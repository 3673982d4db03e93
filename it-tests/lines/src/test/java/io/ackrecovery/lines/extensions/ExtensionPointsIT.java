package io.ackrecovery.lines.extensions;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.common.configuration.FieldContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keeps {@link ExtensionPoints} equal to the settings of this Pulsar, and to the manual. */
@Tag("short")
class ExtensionPointsIT {

    private static final Pattern NAME = Pattern.compile(
            "(Class|Classe|ClassName|Plugin|Provider|Interceptor|Processor|Strategy|Factory|Checker|Driver|Listener|Handler|Servlet|Filter)s?$");
    private static final Pattern CLASS = Pattern.compile("\\w\\.\\w+\\.[A-Z]");
    private static final Pattern DESCRIPTION =
            Pattern.compile("(?i)\\b(class|classes|classname|nar|plugins?|to load)\\b");

    /** Folders, parameters of an extension, addresses, and names of the JVM's security providers. */
    private static final Pattern NAMES_NO_CLASS = Pattern.compile(
            ".*(Directory|Params|Parameters|ParametersName)|advertisedListeners|(brokerClient|webService)?(?i:jca|jsse|ssl|tls)Provider");

    @Test
    void eachSettingThatNamesAClassIsLoadedOrHasAReason() throws Exception {
        ServiceConfiguration defaults = new ServiceConfiguration();
        List<String> found = new ArrayList<>();
        for (Field setting : ServiceConfiguration.class.getDeclaredFields()) {
            if (!Modifier.isStatic(setting.getModifiers()) && namesAClass(setting, defaults)) {
                found.add(setting.getName());
            }
        }

        assertThat(found).containsAll(ExtensionPoints.LOADED.keySet());
        assertThat(found)
                .as("add a new setting to ExtensionPoints and docs/extensions.md")
                .isSubsetOf(ExtensionPoints.statusBySetting().keySet());
    }

    private static boolean namesAClass(Field setting, ServiceConfiguration defaults) throws IllegalAccessException {
        setting.setAccessible(true);
        FieldContext context = setting.getAnnotation(FieldContext.class);
        return setting.getGenericType().getTypeName().matches(".*java\\.lang\\.(String|Class).*")
                && !NAMES_NO_CLASS.matcher(setting.getName()).matches()
                && (NAME.matcher(setting.getName()).find()
                        || CLASS.matcher(String.valueOf(setting.get(defaults))).find()
                        || (context != null
                                && DESCRIPTION.matcher(context.doc()).find()));
    }

    @Test
    void theTableOfTheManualHasTheSameSettingsAndReasons() throws Exception {
        List<String> rows = Files.readAllLines(Path.of("../../../docs/extensions.md")).stream()
                .dropWhile(line -> !line.startsWith("| `"))
                .takeWhile(line -> line.startsWith("|"))
                .toList();
        Map<String, String> documented = rows.stream()
                .map(row -> row.replace("`", "").split(" *\\| *", -1))
                .flatMap(cells -> Stream.of(cells[1].split(", ", -1)).map(setting -> Map.entry(setting, cells[2])))
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));

        assertThat(documented).containsExactlyInAnyOrderEntriesOf(ExtensionPoints.statusBySetting());
        assertThat(ExtensionPoints.NOT_LOADED)
                .allMatch(group -> rows.stream()
                        .anyMatch(row -> row.contains(group.settings().get(0)) && row.contains(group.reason())));
    }
}
