package io.gramme.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/** The properties that applications could set at the last release still exist. */
class ReleasedPropertiesTest {
    /** The repository, as seen from both modules that run this test: the starter and the example for Boot 4. */
    private static final Path ROOT = Path.of("../..");

    private static final Path RELEASED_JAR = ROOT.resolve("build/released/starter.jar");

    /** Declares the properties that are read directly from the environment, without a record. */
    private static final Path ADDITIONAL_METADATA = ROOT.resolve(
            "client/spring-boot-starter/src/main/resources/META-INF/additional-spring-configuration-metadata.json");

    @Test
    void everyReleasedPropertyStillExists() throws IOException {
        Set<String> currentNames = propertyNames(Files.readAllBytes(ADDITIONAL_METADATA));
        add("gramme", GrammeProperties.class, currentNames);
        add("gramme", GrammeRegionProperties.class, currentNames);
        add("gramme", GrammeClusterProperties.class, currentNames);
        assertThat(releasedPropertyNames()).hasSizeGreaterThan(15).allMatch(currentNames::contains);
    }

    private static void add(String prefix, Class<?> properties, Set<String> names) {
        for (RecordComponent component : properties.getRecordComponents()) {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(component.getName());
            names.add(name);
            if (component.getType().isRecord()) {
                add(name, component.getType(), names);
            }
        }
    }

    private static Set<String> releasedPropertyNames() throws IOException {
        try (JarFile jar = new JarFile(RELEASED_JAR.toFile());
                InputStream metadata =
                        jar.getInputStream(jar.getEntry("META-INF/spring-configuration-metadata.json"))) {
            return propertyNames(metadata.readAllBytes());
        }
    }

    private static Set<String> propertyNames(byte[] metadata) throws IOException {
        Set<String> names = new TreeSet<>();
        new ObjectMapper()
                .readTree(metadata)
                .path("properties")
                .forEach(property -> names.add(property.path("name").asText()));
        return names;
    }
}
