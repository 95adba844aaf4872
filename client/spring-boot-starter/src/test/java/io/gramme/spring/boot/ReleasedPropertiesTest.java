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

/** The properties that applications could set at the last release are there today. */
class ReleasedPropertiesTest {
    /** The repository, as seen from both modules that run this test: the starter and the example for Boot 4. */
    private static final Path ROOT = Path.of("../..");

    private static final Path RELEASED = ROOT.resolve("build/released/starter.jar");

    /** Declares the properties that are read directly from the environment, without a record. */
    private static final Path ADDITIONAL = ROOT.resolve(
            "client/spring-boot-starter/src/main/resources/META-INF/additional-spring-configuration-metadata.json");

    @Test
    void everyPropertyIsKept() throws IOException {
        Set<String> today = propertyNames(Files.readAllBytes(ADDITIONAL));
        add("gramme", GrammeProperties.class, today);
        add("gramme", GrammeRegionProperties.class, today);
        assertThat(released()).hasSizeGreaterThan(15).allMatch(today::contains);
    }

    private static void add(String prefix, Class<?> properties, Set<String> found) {
        for (RecordComponent one : properties.getRecordComponents()) {
            String name = prefix + "." + DataObjectPropertyName.toDashedForm(one.getName());
            found.add(name);
            if (one.getType().isRecord()) {
                add(name, one.getType(), found);
            }
        }
    }

    private static Set<String> released() throws IOException {
        try (JarFile jar = new JarFile(RELEASED.toFile());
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
