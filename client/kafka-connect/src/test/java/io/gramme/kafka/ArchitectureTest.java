package io.gramme.kafka;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.ServiceLoader;
import org.apache.kafka.connect.source.SourceConnector;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class ArchitectureTest {
    @Test
    void usesOnlyThePublicApisOfTheSdkAndOfKafkaConnect() {
        classes()
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(
                        "java..",
                        "io.gramme.kafka",
                        "io.gramme.client",
                        "io.gramme.common.text",
                        "io.gramme.ring",
                        "org.apache.kafka.common.config..",
                        "org.apache.kafka.connect..",
                        "org.slf4j",
                        "org.jspecify..")
                .check(new ClassFileImporter()
                        .importUrl(Records.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()));
    }

    @Test
    void declaresTheConnectorToTheServiceLoader() {
        assertThat(ServiceLoader.load(SourceConnector.class)).hasExactlyElementsOfTypes(GrammeSourceConnector.class);
    }
}
