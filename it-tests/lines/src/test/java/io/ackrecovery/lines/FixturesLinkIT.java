package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.ClassPath;
import io.ackrecovery.it.support.BrokerCluster;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import javassist.ClassPool;
import javassist.NotFoundException;
import javassist.bytecode.ConstPool;
import org.junit.jupiter.api.Test;

/** The fixtures, the fault test and the differential test are compiled for one line, and run on each. */
class FixturesLinkIT {

    private final ClassPool pool = new ClassPool(true);
    private final Set<String> checked = new HashSet<>();
    private final Set<String> missing = new TreeSet<>();

    @Test
    void everythingThatRunsOnThisLineLinks() throws IOException {
        ClassPath classes = ClassPath.from(getClass().getClassLoader());
        for (String folder : List.of("lines", "faults", "differential")) {
            classes.getTopLevelClassesRecursive("io.ackrecovery." + folder).stream()
                    .map(ClassPath.ClassInfo::getName)
                    .filter(name -> folder.equals("lines") || !name.matches(".*(Test|IT)"))
                    .forEach(this::check);
        }

        assertThat(checked).contains(BrokerCluster.class.getName(), "io.ackrecovery.faults.FaultRun");
        assertThat(missing).isEmpty();
    }

    @Test
    void ourLibrariesAreNotOnTheClassPath() {
        check("io.ackrecovery.it.support.TestSupervisor");

        assertThat(missing).anyMatch(name -> name.startsWith("io.ackrecovery.supervisor."));
    }

    /** Follows references through the classes of tests. The plug-in has its own check. */
    private void check(String name) {
        if (!checked.add(name)) {
            return;
        }
        try {
            var type = pool.get(name);
            if (name.startsWith("io.ackrecovery.") && !name.startsWith("io.ackrecovery.pulsar.")) {
                type.getRefClasses().forEach(this::check);
                ConstPool constants = type.getClassFile2().getConstPool();
                for (int index = 1; index < constants.getSize(); index++) {
                    checkMember(constants, index);
                }
            }
        } catch (NotFoundException absent) {
            missing.add(name);
        }
    }

    private void checkMember(ConstPool constants, int index) {
        int tag = constants.getTag(index);
        if (tag != ConstPool.CONST_Fieldref
                && tag != ConstPool.CONST_Methodref
                && tag != ConstPool.CONST_InterfaceMethodref) {
            return;
        }
        String owner = constants.getClassInfo(constants.getMemberClass(index));
        if (owner.startsWith("java.") || owner.startsWith("[")) {
            return;
        }
        int member = constants.getMemberNameAndType(index);
        String name = constants.getUtf8Info(constants.getNameAndTypeName(member));
        String descriptor = constants.getUtf8Info(constants.getNameAndTypeDescriptor(member));
        try {
            if (tag == ConstPool.CONST_Fieldref) {
                pool.get(owner).getField(name, descriptor);
            } else if (name.equals("<init>")) {
                pool.get(owner).getConstructor(descriptor);
            } else {
                pool.get(owner).getMethod(name, descriptor);
            }
        } catch (NotFoundException absent) {
            missing.add(owner + "." + name + descriptor + " in " + constants.getClassName());
        }
    }
}
