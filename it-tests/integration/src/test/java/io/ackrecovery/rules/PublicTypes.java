package io.ackrecovery.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Finds the types that an application could take for an API. Parses the sources, so that a release needs no build. */
final class PublicTypes {
    private static final List<String> FOLDERS =
            List.of("supervisor", "bookkeeper-io", "store-actors", "broker-plugin", "tools");

    /** Packages named {@code internal}, and the packages behind the plug-in's class loader. */
    private static final String INTERNAL = ".*/internal/.*|.*/io/ackrecovery/pulsar/(?!compat/)\\w+/.*";

    /**
     * A public or protected type whose enclosing types are visible too.
     *
     * @param name within the package, such as {@code Outcome.Complete}
     * @param caseOf the full name of the enclosing type, if that is a sealed interface which this type implements
     */
    record Type(String packageName, String name, Optional<String> caseOf) {
        String fullName() {
            return packageName + "." + name;
        }
    }

    private PublicTypes() {}

    /** Prints the types of the checkout in the given folder, for {@code released-types.txt}. */
    public static void main(String[] arguments) throws IOException {
        of(Path.of(arguments[0])).stream().map(Type::fullName).sorted().forEach(System.out::println);
    }

    static List<Type> of(Path root) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        List<Type> found = new ArrayList<>();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
            JavacTask task = (JavacTask) compiler.getTask(
                    null, files, null, List.of("-proc:none"), null, files.getJavaFileObjectsFromPaths(sources(root)));
            for (CompilationUnitTree unit : task.parse()) {
                for (Tree declared : unit.getTypeDecls()) {
                    if (declared instanceof ClassTree tree && isVisible(tree)) {
                        collect(
                                tree,
                                new Type(
                                        unit.getPackageName().toString(),
                                        tree.getSimpleName().toString(),
                                        Optional.empty()),
                                found);
                    }
                }
            }
        }
        return found;
    }

    private static List<Path> sources(Path root) throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String folder : FOLDERS) {
            try (Stream<Path> files = Files.walk(root.resolve(folder))) {
                files.map(file -> root.relativize(file).toString())
                        .filter(file -> file.matches(".*/src/main/java/.*\\.java") && !file.matches(INTERNAL))
                        .forEach(file -> sources.add(root.resolve(file)));
            }
        }
        return sources;
    }

    private static void collect(ClassTree tree, Type type, List<Type> found) {
        found.add(type);
        for (Tree member : tree.getMembers()) {
            if (member instanceof ClassTree nested && (tree.getKind() == Tree.Kind.INTERFACE || isVisible(nested))) {
                Optional<String> caseOf = isCase(nested, tree) ? Optional.of(type.fullName()) : Optional.empty();
                collect(
                        nested,
                        new Type(type.packageName(), type.name() + "." + nested.getSimpleName(), caseOf),
                        found);
            }
        }
    }

    private static boolean isCase(ClassTree nested, ClassTree outer) {
        return outer.getModifiers().getFlags().contains(Modifier.SEALED)
                && nested.getImplementsClause().stream()
                        .map(Object::toString)
                        .anyMatch(outer.getSimpleName()::contentEquals);
    }

    private static boolean isVisible(ClassTree tree) {
        Set<Modifier> modifiers = tree.getModifiers().getFlags();
        return modifiers.contains(Modifier.PUBLIC) || modifiers.contains(Modifier.PROTECTED);
    }
}
