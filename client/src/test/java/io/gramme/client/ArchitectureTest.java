package io.gramme.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The dependency rules of the SDK's packages. */
@Tag("full")
class ArchitectureTest {
    private static final JavaClasses CLIENT = new ClassFileImporter()
            .importUrl(GrammeClient.class.getProtectionDomain().getCodeSource().getLocation());
    private static final String[] OPTIONAL_INTEGRATIONS = {
        "io.gramme.client.metrics", "io.gramme.client.traces", "io.gramme.client.shedlock"
    };

    @Test
    void dependsOnlyOnTheJdkAndAllowedLibraries() {
        classes()
                .that()
                .resideOutsideOfPackages(OPTIONAL_INTEGRATIONS)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "javax.net..",
                        "io.gramme.client..",
                        "io.gramme.common..",
                        "io.gramme.ring..",
                        "org.slf4j..",
                        "org.jspecify..",
                        "com.fasterxml.jackson..")
                .because("applications have libraries of their own, in versions of their own")
                .check(CLIENT);
    }

    @Test
    void coreDoesNotDependOnOptionalIntegrations() {
        noClasses()
                .that()
                .resideOutsideOfPackages(OPTIONAL_INTEGRATIONS)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(OPTIONAL_INTEGRATIONS)
                .because("their libraries do not come along with the SDK")
                .check(CLIENT);
    }

    @Test
    void transportDoesNotDependOnTheClient() {
        noClasses()
                .that()
                .resideInAPackage("io.gramme.client.transport")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.gramme.client")
                .because("retry and routing policies are layered above the transport")
                .check(CLIENT);
        slices().matching("io.gramme.client.(**)").should().beFreeOfCycles().check(CLIENT);
    }
}
