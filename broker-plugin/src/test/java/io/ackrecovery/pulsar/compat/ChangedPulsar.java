package io.ackrecovery.pulsar.compat;

import java.io.IOException;
import java.lang.invoke.MethodType;
import java.util.List;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.MethodNode;

/** A release of Pulsar in which one member is different. That class has no code, and cannot be used. */
final class ChangedPulsar extends ClassLoader {

    private final Member member;
    private final ClassNode owner = new ClassNode();
    private final String name;

    ChangedPulsar(Member member) throws IOException {
        this(member, ChangedPulsar.class.getClassLoader());
    }

    /** @param base a release in which other classes may be changed */
    ChangedPulsar(Member member, ClassLoader base) throws IOException {
        super(base);
        this.member = member;
        name = member == Member.BUFFER_CONSTRUCTOR
                ? "<init>"
                : member.declaration.replaceAll("\\(.*", "").replaceAll(".* ", "");
        new ClassReader(member.owner).accept(owner, ClassReader.SKIP_CODE);
        // A package-private one is not accessible from this loader.
        owner.interfaces.clear();
    }

    ChangedPulsar remove() {
        owner.fields.removeAll(fields());
        owner.methods.removeAll(methods());
        return this;
    }

    /** Changes only a type argument if the plug-in relies on one. */
    ChangedPulsar retype() {
        for (FieldNode field : fields()) {
            if (member.type.equals(Object.class)) {
                // Any type would do.
                field.access |= Opcodes.ACC_STATIC;
            } else if (member.type instanceof Class) {
                field.signature = null;
                field.desc = "Ljava/lang/String;";
            } else {
                field.signature = field.signature.replaceFirst("<L[^;]+;", "<Ljava/lang/Thread;");
            }
        }
        methods().forEach(method -> method.desc = method.desc.replace("(", "(I"));
        return this;
    }

    ChangedPulsar declareAs(String signature) {
        for (FieldNode field : fields()) {
            field.signature = signature;
            field.desc = signature.replaceAll("<.*>", "");
        }
        return this;
    }

    ChangedPulsar addMethod(String method, Class<?> result, Class<?>... parameters) {
        String descriptor = MethodType.methodType(result, parameters).toMethodDescriptorString();
        owner.methods.add(new MethodNode(Opcodes.ACC_PUBLIC, method, descriptor, null, null));
        return this;
    }

    ChangedPulsar makePrivate() {
        methods().forEach(method -> method.access = Opcodes.ACC_PRIVATE);
        return this;
    }

    /** A field of the same type, or a method that differs only in its result. */
    ChangedPulsar addTwin() {
        fields().forEach(field ->
                owner.fields.add(0, new FieldNode(field.access, "twin", field.desc, field.signature, null)));
        methods()
                .forEach(method -> owner.methods.add(new MethodNode(
                        method.access,
                        name,
                        method.desc.replace("CompletableFuture;", "CompletableFuture$MinimalStage;"),
                        null,
                        null)));
        return this;
    }

    private List<FieldNode> fields() {
        return owner.fields.stream().filter(field -> field.name.equals(name)).toList();
    }

    private List<MethodNode> methods() {
        return owner.methods.stream().filter(method -> method.name.equals(name)).toList();
    }

    @Override
    protected Class<?> loadClass(String type, boolean resolve) throws ClassNotFoundException {
        if (!type.equals(member.owner)) {
            return super.loadClass(type, resolve);
        }
        Class<?> loaded = findLoadedClass(type);
        return loaded == null ? define() : loaded;
    }

    private Class<?> define() {
        for (MethodNode method : owner.methods) {
            method.visitInsn(Opcodes.ACONST_NULL);
            method.visitInsn(Opcodes.ATHROW);
        }
        ClassWriter writer = new ClassWriter(ClassWriter.COMPUTE_MAXS);
        owner.accept(writer);
        byte[] code = writer.toByteArray();
        return defineClass(member.owner, code, 0, code.length);
    }
}
