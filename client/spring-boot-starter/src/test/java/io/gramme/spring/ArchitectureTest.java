package io.gramme.spring;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which dependencies each package of the starter may use. */
@Tag("full")
class ArchitectureTest {
    private static final JavaClasses STARTER = new ClassFileImporter()
            .importUrl(JavaCodec.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void usesOnlyThePublicApiOfTheSdk() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "jakarta.servlet..",
                        "io.gramme.spring..",
                        "io.gramme.client",
                        "io.gramme.client.metrics",
                        "io.gramme.client.traces",
                        "io.gramme.ring",
                        "org.springframework..",
                        "io.micrometer.core..",
                        "io.opentelemetry.api..",
                        "org.slf4j..",
                        "org.jspecify..")
                .because("other integrations need the same API as the starter")
                .check(STARTER);
    }

    @Test
    void cachesAndSessionsWorkWithoutSpringBoot() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.gramme.spring.boot")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.springframework.boot..", "io.gramme.spring.boot..")
                .because("an application may configure them manually")
                .check(STARTER);
        slices().matching("io.gramme.spring.(*)").should().beFreeOfCycles().check(STARTER);
    }

    @Test
    void cachesAndSessionsAreIndependent() {
        noClasses()
                .that()
                .resideInAPackage("io.gramme.spring.cache")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.gramme.spring.session", "org.springframework.session..")
                .because("Spring Session is an optional dependency")
                .check(STARTER);
        noClasses()
                .that()
                .resideInAPackage("io.gramme.spring.session")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.gramme.spring.cache", "org.springframework.cache..")
                .because("sessions do not depend on caches")
                .check(STARTER);
    }
}
