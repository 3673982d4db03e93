package io.ackrecovery.pulsar.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The plug-in reaches no internals of Pulsar but the declared ones. */
class MemberTest {

    private static final JavaClasses PLUGIN = new ClassFileImporter().importPath("target/classes");

    @Test
    void everyNonPublicMemberThatTheCodeLinksToIsDeclared() {
        Stream<Object> linked = accesses()
                .<JavaMember>flatMap(access -> access.getTarget().resolveMember().stream())
                .filter(member -> member.getOwner().getName().matches("org.apache.(pulsar|bookkeeper).*"))
                .filter(member -> !PLUGIN.contain(member.getOwner().getName())
                        && !member.getModifiers().contains(JavaModifier.PUBLIC))
                .map(JavaMember::reflect);

        assertThat(linked)
                .hasSameElementsAs(Stream.of(Member.values())
                        .filter(Member::isLinked)
                        .map(Compatibility.ofBroker()::get)
                        .toList());
    }

    @Test
    void onlyThisPackageUsesReflectionOnMembers() {
        assertThat(accesses()
                        .filter(MemberTest::isReflection)
                        .map(access -> access.getOriginOwner().getPackageName()))
                .containsOnly(Member.class.getPackageName());
    }

    private static boolean isReflection(JavaAccess<?> access) {
        return access.getName()
                        .matches("getDeclared(Field|Method|Constructor)s?|(trySet|set)Accessible|privateLookupIn")
                || access.getTargetOwner().getPackageName().equals("org.apache.commons.lang3.reflect");
    }

    private static Stream<JavaAccess<?>> accesses() {
        return PLUGIN.stream().flatMap(type -> type.getAccessesFromSelf().stream());
    }
}
