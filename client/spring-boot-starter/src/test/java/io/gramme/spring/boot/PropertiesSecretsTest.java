package io.gramme.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

class PropertiesSecretsTest {
    @Test
    void thePropertiesPrintNeitherTheTokenNorAPassword() {
        Map<String, String> values = Map.of("gramme.token", "canary", "gramme.endpoints", "https://me:canary@n1:7070");
        GrammeProperties properties = new Binder(new MapConfigurationPropertySource(values))
                .bind("gramme", GrammeProperties.class)
                .get();
        assertThat(properties.token()).isEqualTo("canary");
        assertThat(properties.toString()).contains("n1:7070").doesNotContain("canary");
    }
}
