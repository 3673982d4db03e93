package io.ackrecovery.pulsar.compat;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.reflect.TypeUtils;

/** Finds members by their name, their parameters, and as much of their type as the plug-in uses. */
final class Declarations {

    private static final Pattern QUALIFIER = Pattern.compile("\\w+[.$]");

    private Declarations() {}

    /** Empty if the member is missing, ambiguous or not accessible. Initializes no class. */
    static Optional<AccessibleObject> find(Member member, ClassLoader pulsar) {
        try {
            Class<?> owner = Class.forName(member.owner, false, pulsar);
            List<AccessibleObject> found = !member.isField()
                    ? Stream.<Executable>concat(
                                    Stream.of(owner.getDeclaredMethods()), Stream.of(owner.getDeclaredConstructors()))
                            .filter(code -> matches(member, code))
                            .map(AccessibleObject.class::cast)
                            .toList()
                    : Stream.of(owner.getDeclaredFields())
                            .filter(field -> matches(member, field))
                            .map(AccessibleObject.class::cast)
                            .toList();
            return found.size() == 1
                    ? Optional.of(found.get(0)).filter(AccessibleObject::trySetAccessible)
                    : Optional.empty();
        } catch (ClassNotFoundException | TypeNotPresentException | LinkageError missing) {
            return Optional.empty();
        }
    }

    private static boolean matches(Member member, Field field) {
        return member.declaration.equals(declaration(field.getModifiers(), field.getName()))
                && (member.isWritten()
                        ? member.type.equals(field.getType())
                        : TypeUtils.isAssignable(field.getGenericType(), member.type));
    }

    private static boolean matches(Member member, Executable code) {
        return !code.isSynthetic()
                && !(member.isLinked() && Modifier.isPrivate(code.getModifiers()))
                && member.declaration.equals(declaration(code))
                && fits(member, code instanceof Method method ? method.getReturnType() : void.class);
    }

    /** A reflective call can ignore a result. */
    private static boolean fits(Member method, Class<?> result) {
        return TypeUtils.isAssignable(result, method.type) || (method.type.equals(void.class) && !method.isLinked());
    }

    private static String declaration(Executable code) {
        return declaration(
                code.getModifiers(),
                Stream.of(code.getParameterTypes())
                        .map(Class::getTypeName)
                        .collect(Collectors.joining(", ", code.getName() + "(", ")")));
    }

    private static String declaration(int modifiers, String qualified) {
        return (Modifier.isStatic(modifiers) ? "static " : "") + unqualified(qualified);
    }

    static String unqualified(String names) {
        return QUALIFIER.matcher(names).replaceAll("");
    }
}
