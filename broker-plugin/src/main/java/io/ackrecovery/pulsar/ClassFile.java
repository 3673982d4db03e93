package io.ackrecovery.pulsar;

import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The parts of a class file that linking needs. Names have slashes. Reads the files of every Java version, also of later ones than this JVM's.
 * Not thread-safe.
 */
final class ClassFile {

    /**
     * A field or method.
     *
     * @param member name and descriptor, separated by a space
     */
    record Reference(String owner, String member) {

        /** The dotted name, without the descriptor. */
        @Override
        public String toString() {
            return owner.replace('/', '.') + "." + member.substring(0, member.indexOf(' '));
        }
    }

    private final ByteBuffer file;

    /** Where each constant begins. */
    private final int[] constants;

    private final List<String> parents = new ArrayList<>();
    private final Set<String> members = new HashSet<>();
    private final Set<String> publicMembers = new HashSet<>();
    private final Set<String> declaredTypes = new HashSet<>();

    /** The format is defined in chapter 4 of the Java Virtual Machine Specification. */
    ClassFile(byte[] bytes) {
        file = ByteBuffer.wrap(bytes).position(8);
        constants = new int[readShort()];
        readConstants();
        skip(4);
        readParent();
        for (int interfaces = readShort(); interfaces > 0; interfaces--) {
            readParent();
        }
        readMembers();
        readMembers();
    }

    private void readConstants() {
        for (int i = 1; i < constants.length; i++) {
            constants[i] = file.position();
            int tag = file.get();
            switch (tag) {
                case 1 -> skip(readShort());
                case 7, 8, 16, 19, 20 -> skip(2);
                case 15 -> skip(3);
                case 3, 4, 9, 10, 11, 12, 17, 18 -> skip(4);
                case 5, 6 -> {
                    skip(8);
                    i++;
                }
                default -> throw new IllegalArgumentException("unknown constant " + tag);
            }
        }
    }

    private void readParent() {
        int parent = readShort();
        if (parent != 0) {
            parents.add(text(first(parent)));
        }
    }

    private void readMembers() {
        for (int count = readShort(); count > 0; count--) {
            int access = readShort();
            String name = text(readShort());
            String descriptor = text(readShort());
            members.add(name + ' ' + descriptor);
            if (Modifier.isPublic(access)) {
                publicMembers.add(name + ' ' + descriptor);
            }
            addTypes(descriptor, declaredTypes);
            for (int attributes = readShort(); attributes > 0; attributes--) {
                skip(2);
                skip(file.getInt());
            }
        }
    }

    private int readShort() {
        return Short.toUnsignedInt(file.getShort());
    }

    private void skip(int bytes) {
        file.position(file.position() + bytes);
    }

    private int first(int constant) {
        return Short.toUnsignedInt(file.getShort(constants[constant] + 1));
    }

    private int second(int constant) {
        return Short.toUnsignedInt(file.getShort(constants[constant] + 3));
    }

    private String text(int constant) {
        return new String(file.array(), constants[constant] + 3, first(constant), StandardCharsets.UTF_8);
    }

    /** The superclass and the interfaces. */
    List<String> parents() {
        return parents;
    }

    /** Whether the class declares this {@link Reference#member}. */
    boolean declares(String member) {
        return members.contains(member);
    }

    Set<String> publicMembers() {
        return publicMembers;
    }

    /** The classes that the code and the declarations refer to. */
    Set<String> types() {
        Set<String> types = new HashSet<>(declaredTypes);
        for (int i = 1; i < constants.length; i++) {
            switch (tag(i)) {
                case 7 -> addType(text(first(i)), types);
                case 12 -> addTypes(text(second(i)), types);
                case 16 -> addTypes(text(first(i)), types);
                default -> {}
            }
        }
        return types;
    }

    /** The fields and methods that the code refers to. */
    Set<Reference> references() {
        Set<Reference> references = new HashSet<>();
        for (int i = 1; i < constants.length; i++) {
            if (tag(i) >= 9 && tag(i) <= 11) {
                int member = second(i);
                references.add(new Reference(text(first(first(i))), text(first(member)) + ' ' + text(second(member))));
            }
        }
        return references;
    }

    /** 0 for the second half of a long constant. */
    private int tag(int constant) {
        return constants[constant] == 0 ? 0 : file.get(constants[constant]);
    }

    /** @param name of a class, or the descriptor of an array */
    private static void addType(String name, Set<String> types) {
        if (name.startsWith("[")) {
            addTypes(name, types);
        } else {
            types.add(name);
        }
    }

    private static void addTypes(String descriptor, Set<String> types) {
        int end = 0;
        for (int start = descriptor.indexOf('L'); start >= 0; start = descriptor.indexOf('L', end)) {
            end = descriptor.indexOf(';', start);
            types.add(descriptor.substring(start + 1, end));
        }
    }
}
