package io.gramme.testkit;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.gramme.node.app.Main;
import org.junit.jupiter.api.Test;

/** The test kit may depend only on a node's command line and external interfaces. */
class ArchitectureTest {
    private static final JavaClasses TESTKIT_CLASSES = new ClassFileImporter()
            .importUrl(RealCluster.class.getProtectionDomain().getCodeSource().getLocation());

    @Test
    void dependsOnlyOnTheMainClassOfTheNode() {
        noClasses()
                .should()
                .dependOnClassesThat(resideInAPackage("io.gramme.node..")
                        .and(DescribedPredicate.not(
                                com.tngtech.archunit.core.domain.JavaClass.Predicates.type(Main.class))))
                .because("tests with real processes see what an operator sees")
                .check(TESTKIT_CLASSES);
    }

    @Test
    void doesNotDependOnVertxOrNetty() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.vertx..", "io.netty..")
                .because("users of the kit choose their own libraries")
                .check(TESTKIT_CLASSES);
    }
}
