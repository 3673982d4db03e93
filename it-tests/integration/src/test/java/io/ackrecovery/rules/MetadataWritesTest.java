package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The manual lists each method that writes to the metadata store. {@code LostAnswersIT} requires a test for each row of
 * that list.
 */
@AnalyzeClasses(
        locations = BoundariesTest.AllModules.class,
        importOptions = {ImportOption.DoNotIncludeTests.class, BoundariesTest.DoNotIncludeTestJars.class})
class MetadataWritesTest {

    private static final Pattern LISTED = Pattern.compile("`([A-Z]\\w+\\.[a-z]\\w+)`");
    private static final String INTERCEPTOR = "onUpdateManagedLedgerInfo";

    /** The methods that write, by the package or class that has them. */
    private static final Map<String, String> WRITES = Map.of(
            "org.apache.pulsar.metadata.",
            "put|delete.*|readModifyUpdate.*|acquireLock|updateValue|elect|getNextCounterValue",
            "org.apache.pulsar.metadata.api.MetadataCache",
            "create",
            "org.apache.pulsar.broker.resources.",
            "(set|create|update|delete|clear|mark).*",
            "org.apache.bookkeeper.mledger.",
            // Not putProperty, which changes a cursor's position in memory.
            "putCursorProperty|(asyncSet|asyncDelete|set|delete|remove)(Cursor)?Propert.*|(asyncUpdate|asyncRemove|remove)(Ledger|Cursor|Managed).*",
            "org.apache.bookkeeper.meta.",
            "(create|write|remove)LedgerMetadata",
            "org.apache.bookkeeper.client.",
            "(new|async)?([cC]reate|[dD]elete)Ledger(Adv|Op)?",
            "org.apache.zookeeper.",
            "create|setData|delete|multi",
            "io.ackrecovery.log.internal.writes.",
            "set|put",
            "io.ackrecovery.log.metadata.ManagedLedgerMetadata",
            "move|forgetLedger|replaceCursor|rollOver");

    /** The adapters whose callers are listed instead, and what runs in no broker. */
    private static final Pattern EXEMPT =
            Pattern.compile("io\\.ackrecovery\\.(log\\.(internal\\.writes|metadata|embedded)"
                    + "|log\\.bookkeeper\\.LightProtoMetadata|cli)\\b.*");

    @ArchTest
    static void theManualListsEachMethodThatWrites(JavaClasses classes) {
        String table = Project.read("docs/development/stored-data.md").split("## Writes to the metadata store", 2)[1];
        List<String> listed = table.lines()
                .filter(line -> line.startsWith("| "))
                .flatMap(row -> LISTED.matcher(row.split("\\|", -1)[2]).results())
                .map(method -> method.group(1))
                .toList();

        assertThat(classes.stream()
                        .filter(type -> !EXEMPT.matcher(type.getName()).matches())
                        .flatMap(type -> type.getCodeUnits().stream())
                        .filter(method -> method.getName().equals(INTERCEPTOR)
                                || method.getAccessesFromSelf().stream().anyMatch(MetadataWritesTest::writes))
                        .map(MetadataWritesTest::nameOf))
                .hasSameElementsAs(listed);
    }

    private static boolean writes(JavaAccess<?> call) {
        return WRITES.entrySet().stream()
                .anyMatch(each -> call.getTargetOwner().getName().startsWith(each.getKey())
                        && call.getName().matches(each.getValue()));
    }

    private static String nameOf(JavaCodeUnit method) {
        JavaClass type = method.getOwner();
        return type.getEnclosingClass().orElse(type).getSimpleName() + "." + method.getName();
    }
}
