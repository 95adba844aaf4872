package io.gramme.gossip;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The membership state machine has no access to its environment. */
@Tag("full")
class ArchitectureTest {
    private final JavaClasses productionClasses = new ClassFileImporter()
            .importUrl(Gossip.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void usesOnlyTheJdkAndTheSharedByteCodecs() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.gramme.gossip..",
                        "io.gramme.common.bytes",
                        "java.lang..",
                        "java.util..",
                        "java.io..",
                        "java.nio..",
                        "java.security..",
                        "javax.crypto..",
                        "org.jspecify..")
                .because("it must run on virtual time, in any host and without any library")
                .check(productionClasses);
    }

    @Test
    void usesNoThreadsSocketsOrClocks() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideOutsideOfPackages("java.util.concurrent..", "java.net..", "java.time..")
                .because("time is an argument, and one thread owns a machine")
                .check(productionClasses);
    }
}
