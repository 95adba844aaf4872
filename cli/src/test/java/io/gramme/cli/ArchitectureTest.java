package io.gramme.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ArchitectureTest {
    private static final JavaClasses CLI = new ClassFileImporter()
            .importUrl(Gramme.class.getProtectionDomain().getCodeSource().getLocation());

    /** All packages, ending with the root. A package may use only those before it, so there are no cycles. */
    private static final String[] ORDER = Stream.of(
                    ".certificates",
                    ".command",
                    ".output",
                    ".api",
                    ".data",
                    ".lock",
                    ".bench",
                    ".verify",
                    ".local",
                    ".setup",
                    ".cluster",
                    ".diagnostics",
                    "")
            .map(suffix -> "io.gramme.cli" + suffix)
            .toArray(String[]::new);

    @Test
    void dependsOnNeitherTheNodeNorVertx() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.gramme.node..", "io.gramme.gossip..", "io.vertx..", "io.netty..")
                .because("the CLI is a client and must start quickly")
                .check(CLI);
    }

    @Test
    void packagesDependOnlyOnEarlierPackages() {
        classes().should().resideInAnyPackage(ORDER).check(CLI);
        for (int i = 0; i < ORDER.length - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(ORDER[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Stream.of(ORDER).skip(i + 1).toArray(String[]::new))
                    .check(CLI);
        }
    }
}
