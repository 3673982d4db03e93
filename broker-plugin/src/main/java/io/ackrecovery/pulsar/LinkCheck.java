package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.ClassFile.Reference;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds what the plug-in needs and a broker does not have: a class, method or field that the plug-in's classes refer to. Reads class files and
 * loads no class. Not thread-safe.
 */
final class LinkCheck {

    private static final List<String> OWN = List.of(
            "io/ackrecovery/",
            "org/apache/pulsar/broker/transaction/buffer/impl/SupervisedTransactionBuffer",
            "org/apache/pulsar/broker/transaction/buffer/impl/RecentAborts");

    private static final String PULSAR = "org/apache/pulsar/";

    /** Methods that our subclasses override without calling them, so that no reference shows a change. */
    private static final List<String> REPLACED = List.of("replayAsync ", "closeAsync ");

    /** Of these, a broker needs to fit one. */
    private static final List<String> ADAPTERS =
            List.of("io/ackrecovery/log/bookkeeper/LightProtoMetadata", "io/ackrecovery/log/metadata/ProtobufMetadata");

    private final ClassLoader plugin;
    private final ClassLoader broker;
    private final Map<String, Optional<ClassFile>> files = new HashMap<>();

    /** The classes of earlier checks that have found nothing missing. */
    private final Set<String> linked = new HashSet<>();

    /**
     * @param plugin finds the plug-in's classes and libraries
     * @param broker finds the classes that the plug-in shares with the broker
     */
    LinkCheck(ClassLoader plugin, ClassLoader broker) {
        this.plugin = plugin;
        this.broker = broker;
    }

    /**
     * Checks these classes of the plug-in, and those that they refer to, directly or not.
     *
     * @return names of classes and members
     */
    SortedSet<String> missing(String... roots) {
        return missing(Set.of(roots), Set.of());
    }

    /** @param optional classes that are not followed. What refers to them counts as linked in later checks too */
    SortedSet<String> missing(Set<String> roots, Set<String> optional) {
        List<String> skipped =
                optional.stream().map(name -> name.replace('.', '/')).toList();
        Set<String> checked = new HashSet<>(ADAPTERS);
        checked.addAll(linked);
        checked.addAll(skipped);
        SortedSet<String> missing = new TreeSet<>();
        for (String root : roots) {
            missing.addAll(missing(root.replace('.', '/'), checked));
        }
        ADAPTERS.stream()
                .map(adapter -> missing(adapter, new HashSet<>(linked)))
                .min(Comparator.comparing(Set::size))
                .ifPresent(missing::addAll);
        if (missing.isEmpty()) {
            checked.removeAll(skipped);
            linked.addAll(checked);
        }
        return missing;
    }

    /** Frees the class files that were read, which take several megabytes. */
    void releaseFiles() {
        files.clear();
    }

    private SortedSet<String> missing(String root, Set<String> checked) {
        SortedSet<String> missing = new TreeSet<>();
        Deque<String> toCheck = new ArrayDeque<>(List.of(root));
        while (!toCheck.isEmpty()) {
            String name = toCheck.pop();
            if (checked.add(name)) {
                ClassFile file = file(name).orElseThrow(() -> new IllegalStateException("no class " + name));
                Set<String> types = file.types();
                types.stream().filter(LinkCheck::isOwn).forEach(toCheck::push);
                types.stream()
                        .filter(type -> isShared(type) && file(type).isEmpty())
                        .forEach(type -> missing.add(type.replace('/', '.')));
                Stream.concat(file.references().stream(), replaced(file))
                        .filter(reference -> isMissing(reference, !name.startsWith(PULSAR)))
                        .forEach(reference -> missing.add(reference.toString()));
            }
        }
        return missing;
    }

    static boolean isOwn(String type) {
        return OWN.stream().anyMatch(type::startsWith);
    }

    private static boolean isShared(String type) {
        return PluginLoader.isShared(type.replace('/', '.'));
    }

    private static Stream<Reference> replaced(ClassFile file) {
        String parent = file.parents().get(0);
        return file.publicMembers().stream()
                .filter(member -> parent.startsWith(PULSAR) && REPLACED.stream().anyMatch(member::startsWith))
                .map(member -> new Reference(parent, member));
    }

    /** False if the class itself is missing. */
    private boolean isMissing(Reference reference, boolean fromOutside) {
        String owner = reference.owner();
        return (isOwn(owner) || isShared(owner))
                && file(owner).isPresent()
                && !declares(owner, reference.member(), fromOutside);
    }

    /** Outside Pulsar's package, the plug-in links only to public members of Pulsar and BookKeeper. */
    private boolean declares(String type, String member, boolean fromOutside) {
        boolean mustBePublic =
                fromOutside && !isOwn(type) && (type.startsWith(PULSAR) || type.startsWith("org/apache/bookkeeper/"));
        return file(type)
                .filter(file -> file.declares(member)
                        ? !mustBePublic || file.publicMembers().contains(member)
                        : file.parents().stream().anyMatch(parent -> declares(parent, member, fromOutside)))
                .isPresent();
    }

    private Optional<ClassFile> file(String name) {
        return files.computeIfAbsent(name, this::read);
    }

    private Optional<ClassFile> read(String name) {
        String path = name + ".class";
        try (InputStream own = isShared(name) ? null : plugin.getResourceAsStream(path);
                InputStream in = own == null ? broker.getResourceAsStream(path) : own) {
            return in == null ? Optional.empty() : Optional.of(new ClassFile(in.readAllBytes()));
        } catch (IOException broken) {
            throw new UncheckedIOException("Ack Recovery cannot read class " + name, broken);
        }
    }
}
