package io.gramme.common;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.gramme.common.text.Units;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ArchitectureTest {
    private static final JavaClasses COMMON = new ClassFileImporter()
            .importUrl(Units.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void dependsOnlyOnTheJdk() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage("io.gramme.common..", "java..", "org.jspecify..")
                .because("every application that uses the SDK would inherit the dependency")
                .check(COMMON);
    }

    @Test
    void packagesHaveNoCycles() {
        slices().matching("io.gramme.common.(**)").should().beFreeOfCycles().check(COMMON);
    }

    @Test
    void byteCodecsUseNoThreadsSocketsOrClocks() {
        classes()
                .that()
                .resideInAPackage("io.gramme.common.bytes")
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "io.gramme.common.bytes",
                        "java.lang..",
                        "java.nio",
                        "java.nio.charset",
                        "java.util",
                        "java.util.function",
                        "org.jspecify..")
                .because("the ring and gossip use them, and must remain deterministic")
                .check(COMMON);
    }
}
