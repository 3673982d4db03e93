package io.ackrecovery.lines.contained;

import java.util.concurrent.atomic.AtomicBoolean;
import net.bytebuddy.dynamic.ClassFileLocator;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/** Reads from the bytecode of a method whether it takes a monitor or a lock itself. */
final class LockingMethods {

    record Signature(Class<?> type, String name, String descriptor) {}

    private LockingMethods() {}

    static boolean locks(Signature method) {
        AtomicBoolean locks = new AtomicBoolean();
        MethodVisitor body = new MethodVisitor(OpenedClassReader.ASM_API) {
            @Override
            public void visitInsn(int opcode) {
                locks.compareAndSet(false, opcode == Opcodes.MONITORENTER);
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean ofInterface) {
                locks.compareAndSet(false, owner.startsWith("java/util/concurrent/locks/"));
            }
        };
        ClassVisitor type = new ClassVisitor(OpenedClassReader.ASM_API) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String generic, String[] thrown) {
                if (!name.equals(method.name()) || !descriptor.equals(method.descriptor())) {
                    return null;
                }
                locks.set((access & Opcodes.ACC_SYNCHRONIZED) != 0);
                return body;
            }
        };
        OpenedClassReader.of(ClassFileLocator.ForClassLoader.read(method.type()))
                .accept(type, 0);
        return locks.get();
    }
}
