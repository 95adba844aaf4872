package io.gramme.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.gramme.backup.store.ObjectStore;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ArchitectureTest {
    private static final JavaClasses CLI_CLASSES = new ClassFileImporter()
            .importUrl(Gramme.class.getProtectionDomain().getCodeSource().getLocation());

    /** All packages, ending with the root. A package may use only those before it, so there are no cycles. */
    private static final String[] PACKAGE_ORDER = Stream.of(
                    ".certificates",
                    ".command",
                    ".output",
                    ".api",
                    ".data",
                    ".importer",
                    ".lock",
                    ".bench",
                    ".verify",
                    ".local",
                    ".setup",
                    ".cluster",
                    ".backup",
                    ".tenants",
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
                .check(CLI_CLASSES);
    }

    @Test
    void packagesDependOnlyOnEarlierPackages() {
        classes().should().resideInAnyPackage(PACKAGE_ORDER).check(CLI_CLASSES);
        for (int i = 0; i < PACKAGE_ORDER.length - 1; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(PACKAGE_ORDER[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Stream.of(PACKAGE_ORDER).skip(i + 1).toArray(String[]::new))
                    .check(CLI_CLASSES);
        }
    }

    @Test
    void theBackupsPackagesHaveNoCycles() {
        slices().matching("io.gramme.(**)")
                .should()
                .beFreeOfCycles()
                .check(new ClassFileImporter()
                        .importUrl(ObjectStore.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()));
    }
}
