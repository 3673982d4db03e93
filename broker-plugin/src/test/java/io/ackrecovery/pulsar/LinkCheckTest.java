package io.ackrecovery.pulsar;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.pulsar.operations.Wiring;
import io.ackrecovery.pulsar.pendingack.PluginProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.proto.ManagedLedgerInfo;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.tree.ClassNode;

/**
 * Every class, method and field that the plug-in needs exists in every supported version of Pulsar. The build copies the jars of the versions
 * that it does not compile with.
 */
class LinkCheckTest {

    private static final ClassLoader TESTS = LinkCheckTest.class.getClassLoader();

    /** Pulsar, BookKeeper, Netty and OpenTelemetry as in a broker of another version; other libraries as in this build. */
    private static final class Broker extends URLClassLoader {

        Broker(String version) throws IOException {
            super(jars(version), TESTS);
        }

        private static URL[] jars(String version) throws IOException {
            try (Stream<Path> jars = Files.list(Path.of("target", "pulsar-" + version))) {
                return jars.map(Broker::url).toArray(URL[]::new);
            }
        }

        private static URL url(Path jar) {
            try {
                return jar.toUri().toURL();
            } catch (MalformedURLException impossible) {
                throw new IllegalArgumentException(impossible);
            }
        }

        @Override
        public URL getResource(String name) {
            return name.matches("(org/apache/(pulsar|bookkeeper)|io/(netty|opentelemetry))/.*")
                            && !LinkCheck.isOwn(name)
                    ? findResource(name)
                    : super.getResource(name);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"4.0", "5.0"})
    void aSupportedVersionHasWhatThePluginNeeds(String version) throws IOException {
        try (Broker broker = new Broker(version)) {
            assertThat(new LinkCheck(TESTS, broker)
                            .missing(
                                    InstallationCheck.class.getName(),
                                    ActorPendingAckStoreProvider.class.getName(),
                                    ActorTransactionMetadataStoreProvider.class.getName(),
                                    ActorTransactionBufferProvider.class.getName(),
                                    PluginProvider.class.getName(),
                                    Wiring.class.getName(),
                                    "io.ackrecovery.pulsar.coordinator.CoordinatorProvider",
                                    "io.ackrecovery.pulsar.buffer.BufferProvider"))
                    .isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            broker/service/persistent/PersistentTopic | getShadowSourceTopic      | diagnose
            broker/service/BrokerService              | addTopicEventListener     | watch diagnose
            broker/TransactionMetadataStoreService    | addProducedPartitionToTxn | check diagnose repair
            common/naming/SystemTopicNames            | isTransactionCoordinatorAssign | repair
            broker/authorization/AuthorizationService | isProxyRole               | admin
            """)
    void aMemberThatOnlyToolsUseTurnsOffOnlyThose(String owner, String member, String off) {
        LinkCheck check = new LinkCheck(TESTS, without("org/apache/pulsar/" + owner + ".class", member));

        assertThat(check.missing(PluginClasses.PENDING_ACKS, PluginClasses.COORDINATORS, PluginClasses.BUFFERS))
                .isEmpty();
        assertThat(Wiring.unsupported(check::missing))
                .allMatch(reason -> reason.endsWith("." + member))
                .map(reason -> reason.split("\\W", 2)[0])
                .containsExactly(off.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pulsar/broker/transaction/buffer/impl/TopicTransactionBufferState | checkIfInitializing | buffer
            pulsar/client/api/transaction/TransactionBufferClient | commitTxnOnSubscription       | coordinator
            pulsar/client/admin/Transactions                      | getCoordinatorStatsByIdAsync  | pendingack
            bookkeeper/mledger/ManagedCursor                      | getLastIndividualDeletedRange | pendingack
            pulsar/broker/PulsarService                           | getLocalMetadataStore | buffer coordinator pendingack
            """)
    void aProviderIsRefusedOnlyForItsOwnMembers(String owner, String member, String refused) {
        LinkCheck check = new LinkCheck(TESTS, without("org/apache/" + owner + ".class", member));

        assertThat(Stream.of(PluginClasses.BUFFERS, PluginClasses.COORDINATORS, PluginClasses.PENDING_ACKS))
                .filteredOn(provider ->
                        !PluginClasses.missing(provider, check::missing).isEmpty())
                .map(provider -> provider.split("\\.", -1)[3])
                .containsExactly(refused.split(" "));
    }

    private static ClassLoader without(String file, String method) {
        return new ClassLoader(TESTS) {
            @Override
            public InputStream getResourceAsStream(String name) {
                if (!name.equals(file)) {
                    return super.getResourceAsStream(name);
                }
                try (InputStream original = super.getResourceAsStream(name)) {
                    ClassNode changed = new ClassNode();
                    new ClassReader(original).accept(changed, ClassReader.SKIP_CODE);
                    changed.methods.removeIf(each -> each.name.equals(method));
                    ClassWriter writer = new ClassWriter(0);
                    changed.accept(writer);
                    return new ByteArrayInputStream(writer.toByteArray());
                } catch (IOException unreadable) {
                    throw new UncheckedIOException(unreadable);
                }
            }
        };
    }

    static final class UsesAClassOfLaterVersions {
        final Object info = new ManagedLedgerInfo();
    }

    @Test
    void findsAMissingClass() throws IOException {
        try (Broker broker = new Broker("4.0")) {
            assertThat(new LinkCheck(TESTS, broker).missing(UsesAClassOfLaterVersions.class.getName()))
                    .containsExactly(ManagedLedgerInfo.class.getName());
        }
    }

    static final class UsesAMethodOfEarlierVersions {
        final Object config = new ManagedLedgerConfig().setMetadataEnsembleSize(1);
    }

    @Test
    void findsAMissingMethod() throws IOException {
        try (Broker broker = new Broker("5.0")) {
            assertThat(new LinkCheck(TESTS, broker).missing(UsesAMethodOfEarlierVersions.class.getName()))
                    .containsExactly("org.apache.bookkeeper.mledger.ManagedLedgerConfig.setMetadataEnsembleSize");
        }
    }

    @Test
    void findsAMemberThatIsNotPublicAndAnOverrideThatReplacesNothing() {
        assertThat(new LinkCheck(TESTS, TESTS).missing("io.ackrecovery.pulsar.UsesInternals"))
                .containsExactly(
                        "io.ackrecovery.pulsar.UsesInternals.maxAckPosition",
                        MLPendingAckStore.class.getName() + ".replayAsync");
    }

    @Test
    void checksOurClassesInPulsarsPackage() {
        String buffers = "org.apache.pulsar.broker.transaction.buffer.impl.";
        ClassLoader broker = new ClassLoader(TESTS) {
            @Override
            public URL getResource(String name) {
                return name.endsWith("/TopicTransactionBufferState.class") ? null : super.getResource(name);
            }
        };

        assertThat(new LinkCheck(TESTS, broker).missing("io.ackrecovery.pulsar.buffer.BufferProvider"))
                .contains(buffers + "SupervisedTransactionBuffer.checkIfInitializing");
    }

    @Test
    void findsMissingMetadataClasses() {
        ClassLoader broker = new ClassLoader(TESTS) {
            @Override
            public URL getResource(String name) {
                return name.startsWith("org/apache/bookkeeper/mledger/proto/") ? null : super.getResource(name);
            }
        };

        assertThat(new LinkCheck(TESTS, broker).missing(PluginProvider.class.getName()))
                .isNotEmpty()
                .allMatch(name -> name.startsWith("org.apache.bookkeeper.mledger.proto."));
    }
}
