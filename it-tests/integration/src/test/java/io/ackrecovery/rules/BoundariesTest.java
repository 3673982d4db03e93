package io.ackrecovery.rules;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.core.importer.Locations;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.junit.LocationProvider;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import io.ackrecovery.store.record.MalformedRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.Condition;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks the dependencies between modules, and that actors and callbacks neither block nor read the system clock. */
@AnalyzeClasses(
        locations = BoundariesTest.AllModules.class,
        importOptions = {ImportOption.DoNotIncludeTests.class, BoundariesTest.DoNotIncludeTestJars.class})
class BoundariesTest {

    /** Reads the classes that are nested in the plug-in's jar from the folder they were compiled to. */
    static final class AllModules implements LocationProvider {
        @Override
        public Set<Location> get(Class<?> test) {
            Set<Location> locations = new HashSet<>(Locations.ofPackage("io.ackrecovery"));
            locations.add(Location.of(Project.ROOT.resolve("broker-plugin/target/classes/io/ackrecovery")));
            return locations;
        }
    }

    /** Excludes the test classes that other modules publish as a jar. */
    static final class DoNotIncludeTestJars implements ImportOption {
        @Override
        public boolean includes(Location location) {
            return !location.contains("-tests.jar");
        }
    }

    private static final String SUPERVISOR = "io.ackrecovery.supervisor..";
    private static final String CLUSTER = "io.ackrecovery.supervisor.cluster..";
    private static final String LOG = "io.ackrecovery.log..";
    private static final String STORE = "io.ackrecovery.store..";
    private static final String SIMULATION = "io.ackrecovery.simulation..";
    private static final String ADMIN = "io.ackrecovery.admin..";
    private static final String PLUGIN = "io.ackrecovery.pulsar..";
    private static final String OPERATIONS = "io.ackrecovery.pulsar.operations..";
    private static final String SHARED_BY_TOOLS = "io.ackrecovery.operations..";
    private static final String CLI = "io.ackrecovery.cli..";

    /** Starts and stops bookies for demos and tests. It blocks, and no actor uses it. */
    private static final String EMBEDDED = "io.ackrecovery.log.embedded.*";

    /** Waits for a simulated actor system to start and to end. */
    private static final String EVENT_LOOP = "io.ackrecovery.simulation.time.EventLoop";

    /** Stops virtual time until a user's handler has answered. */
    private static final String OBSERVED_HANDLER = "io.ackrecovery.simulation.world.ObservedHandler";

    /** A repair has its own threads, which serve no actor or callback. */
    private static final String REPAIR_THREADS = "io.ackrecovery.pulsar.operations.repair.Work";

    /** So has each end-transaction that a broker runs. */
    private static final String END_THREADS = "io.ackrecovery.pulsar.operations.hanging.run.OwnBroker";

    /** Waits on its own thread while the JVM exits. */
    private static final String EXIT_HOOK = "io.ackrecovery.pulsar.runtime.ExitHook";

    @ArchTest
    static final ArchRule modulesDependOnlyOnAllowedModules = layeredArchitecture()
            .consideringOnlyDependenciesInLayers()
            .layer("supervisor")
            .definedBy("io.ackrecovery.supervisor")
            .layer("cluster")
            .definedBy(CLUSTER)
            .layer("bookkeeper-io")
            .definedBy(LOG)
            .layer("store-actors")
            .definedBy(STORE)
            .layer("operations")
            .definedBy(SHARED_BY_TOOLS)
            .layer("simulation")
            .definedBy(SIMULATION)
            .layer("admin")
            .definedBy(ADMIN)
            .layer("broker-plugin")
            .definedBy(PLUGIN)
            .layer("cli")
            .definedBy(CLI)
            .whereLayer("broker-plugin")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("cli")
            .mayNotBeAccessedByAnyLayer()
            .whereLayer("cluster")
            .mayOnlyBeAccessedByLayers("store-actors", "admin", "broker-plugin", "cli")
            .whereLayer("simulation")
            .mayOnlyBeAccessedByLayers("cli")
            .whereLayer("operations")
            .mayOnlyBeAccessedByLayers("broker-plugin", "cli")
            .whereLayer("store-actors")
            .mayOnlyBeAccessedByLayers("operations", "simulation", "broker-plugin", "cli")
            .whereLayer("admin")
            .mayOnlyBeAccessedByLayers("broker-plugin", "cli")
            .whereLayer("bookkeeper-io")
            .mayOnlyBeAccessedByLayers("store-actors", "operations", "simulation", "broker-plugin", "cli")
            .whereLayer("supervisor")
            .mayOnlyBeAccessedByLayers(
                    "cluster", "store-actors", "operations", "simulation", "admin", "broker-plugin", "cli");

    /** The cluster's libraries are optional, so no replay may need them. */
    @ArchTest
    static final ArchRule ofTheReplayLibraryOnlyTheServiceKnowsTheCluster = noClasses()
            .that()
            .resideInAPackage(STORE)
            .and()
            .haveNameNotMatching(".*\\.RecoveryService(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(CLUSTER);

    @ArchTest
    static final ArchRule theCoreKnowsNoTool = noClasses()
            .that()
            .resideInAnyPackage(SUPERVISOR, LOG, STORE)
            .should()
            .dependOnClassesThat(
                    resideInAnyPackage("io.ackrecovery..").and(not(resideInAnyPackage(SUPERVISOR, LOG, STORE))));

    /** A package and its subpackages count separately. A link in a comment is no dependency. */
    @ArchTest
    static final ArchRule packagesOfTheCoreAndTheSharedToolsHaveNoCycles = slices().assignedFrom(
                    eachPackageOf(SUPERVISOR, LOG, STORE, SHARED_BY_TOOLS, ADMIN))
            .should()
            .beFreeOfCycles();

    @ArchTest
    static final ArchRule packagesOfThePluginHaveNoCycles =
            slices().matching("io.ackrecovery.pulsar.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule toolsHaveNoCycles =
            slices().matching("io.ackrecovery.pulsar.operations.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule toolsDoNotDependOnTheirWiring = noClasses()
            .that()
            .resideInAPackage("io.ackrecovery.pulsar.operations.*..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.ackrecovery.pulsar.operations");

    /** Otherwise a change of Pulsar that concerns only a tool would keep the broker from starting. */
    @ArchTest
    static final ArchRule replayDoesNotDependOnTools = noClasses()
            .that()
            .resideOutsideOfPackages(OPERATIONS, "io.ackrecovery.pulsar.brokers")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(OPERATIONS, "io.ackrecovery.pulsar.brokers");

    @ArchTest
    static final ArchRule supervisorDoesNotDependOnLogs = noClasses()
            .that()
            .resideInAPackage(SUPERVISOR)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.bookkeeper..", "org.apache.pulsar..", "io.netty..", LOG, STORE);

    @ArchTest
    static final ArchRule adminDoesNotDependOnLogs = noClasses()
            .that()
            .resideInAPackage(ADMIN)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.bookkeeper..", "org.apache.pulsar..", LOG, STORE);

    @ArchTest
    static final ArchRule onlyBookkeeperIoDependsOnBookKeeper = noClasses()
            .that()
            .resideInAnyPackage(SUPERVISOR, STORE, SIMULATION, "io.ackrecovery.log", "io.ackrecovery.log.memory")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.bookkeeper..", "org.apache.pulsar..", "io.netty..");

    /** The replay must work for other kinds of logs too. */
    @ArchTest
    static final ArchRule replayDoesNotDependOnPendingAcks = noClasses()
            .that()
            .resideInAPackage("io.ackrecovery.store.replay..")
            .should()
            .dependOnClassesThat(resideInAnyPackage(
                            "io.ackrecovery.store", "io.ackrecovery.store.record", "io.ackrecovery.store.preview")
                    .and(not(equivalentTo(MalformedRecord.class))));

    @ArchTest
    static final ArchRule bookkeeperIoDoesNotDependOnPekko = noClasses()
            .that()
            .resideInAPackage(LOG)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.pekko..");

    @ArchTest
    static final ArchRule onlyThePluginDependsOnTheBroker = noClasses()
            .that()
            .resideOutsideOfPackage(PLUGIN)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.pulsar.broker..");

    @ArchTest
    static final ArchRule actorsAndCallbacksDoNotBlock = noClasses()
            .that()
            .resideInAnyPackage(SUPERVISOR, LOG, STORE, SHARED_BY_TOOLS, SIMULATION, ADMIN, PLUGIN)
            .and()
            .haveNameNotMatching(EMBEDDED)
            .and()
            .doNotHaveFullyQualifiedName(EVENT_LOOP)
            .and()
            .doNotHaveFullyQualifiedName(OBSERVED_HANDLER)
            .and()
            .doNotHaveFullyQualifiedName(REPAIR_THREADS)
            .and()
            .doNotHaveFullyQualifiedName(END_THREADS)
            .and()
            .doNotHaveFullyQualifiedName(EXIT_HOOK)
            .should()
            .accessTargetWhere(blocks());

    @ArchTest
    static final ArchRule timeAndRandomnessAreParameters = noClasses()
            .that()
            .resideInAnyPackage(SUPERVISOR, LOG, STORE, SHARED_BY_TOOLS, SIMULATION, ADMIN, PLUGIN)
            .and()
            .haveNameNotMatching(EMBEDDED)
            .and()
            .doNotHaveFullyQualifiedName("io.ackrecovery.supervisor.policy.Ticker")
            .should()
            .accessTargetWhere(readsClockOrRandom());

    @ArchTest
    static void eachUseOfTheWallClockIsListed(JavaClasses classes) throws IOException {
        String listed = Files.readAllLines(Project.ROOT.resolve("docs/development/clocks.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .map(row -> row.substring(0, row.indexOf('|', 1)))
                .collect(Collectors.joining());
        noClasses()
                .that(DescribedPredicate.<JavaClass>describe(
                        "are not in the table of docs/development/clocks.md",
                        type -> !listed.contains("`" + type.getName().replaceAll(".*\\.|\\$.*", "") + "`")))
                .should()
                .accessTargetWhere(readsWallClock())
                .check(classes);
    }

    private static SliceAssignment eachPackageOf(String... packages) {
        DescribedPredicate<JavaClass> included = resideInAnyPackage(packages);
        return new SliceAssignment() {
            @Override
            public SliceIdentifier getIdentifierOf(JavaClass type) {
                return included.test(type) ? SliceIdentifier.of(type.getPackageName()) : SliceIdentifier.ignore();
            }

            @Override
            public String getDescription() {
                return "each package of " + String.join(", ", packages);
            }
        };
    }

    private static DescribedPredicate<JavaAccess<?>> readsWallClock() {
        Pattern reads = Pattern.compile("java.lang.System.currentTimeMillis|java.time.\\w+.now"
                + "|java.time.(InstantSource|Clock).(millis|instant)|.*\\.Clocks.(wall|wallOf|now|at)");
        return DescribedPredicate.describe(
                "read the wall clock",
                access -> reads.matcher(access.getTargetOwner().getName() + "." + access.getName())
                        .matches());
    }

    private static DescribedPredicate<JavaAccess<?>> blocks() {
        Set<String> waits =
                Set.of("sleep", "join", "wait", "await", "get", "acquire", "take", "put", "invokeAll", "invokeAny");
        Set<Class<?>> owners = Set.of(
                Thread.class,
                Object.class,
                Future.class,
                CompletableFuture.class,
                CountDownLatch.class,
                Semaphore.class,
                BlockingQueue.class,
                Condition.class);
        return DescribedPredicate.describe(
                "block the calling thread",
                access -> waits.contains(access.getTarget().getName())
                        && owners.stream()
                                .anyMatch(owner -> owner == Object.class
                                        ? access.getTargetOwner().isEquivalentTo(Object.class)
                                        : access.getTargetOwner().isAssignableTo(owner)));
    }

    private static DescribedPredicate<JavaAccess<?>> readsClockOrRandom() {
        return DescribedPredicate.describe("read the system clock or unseeded randomness", access -> {
            String owner = access.getTargetOwner().getFullName();
            String name = access.getTarget().getName();
            boolean clock = owner.equals(System.class.getName())
                            && (name.equals("nanoTime") || name.equals("currentTimeMillis"))
                    || owner.startsWith("java.time.") && name.equals("now");
            boolean random = owner.equals(Math.class.getName()) && name.equals("random")
                    || access.getTargetOwner().isEquivalentTo(ThreadLocalRandom.class)
                    || access.getTargetOwner().isEquivalentTo(Random.class) && name.equals("<init>");
            return clock || random;
        });
    }
}
