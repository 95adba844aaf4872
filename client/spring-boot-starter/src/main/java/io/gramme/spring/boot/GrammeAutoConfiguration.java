package io.gramme.spring.boot;

import io.gramme.client.ClientListener;
import io.gramme.client.ClientTracer;
import io.gramme.client.GrammeClient;
import java.util.List;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Creates a {@link GrammeClient} from the {@code gramme.*} properties, unless the application defines its own. The
 * client is closed with the application context. A property that cannot take effect stops the application.
 */
@AutoConfiguration
@EnableConfigurationProperties({GrammeProperties.class, GrammeRegionProperties.class, GrammeClusterProperties.class})
public class GrammeAutoConfiguration {
    @Bean
    static SettingsCheck grammeSettingsCheck() {
        return new SettingsCheck();
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    GrammeClient grammeClient(
            GrammeProperties properties,
            Environment environment,
            ObjectProvider<ClientListener> listeners,
            ObjectProvider<ClientTracer> tracer,
            ObjectProvider<GrammeClientCustomizer> customizers) {
        GrammeClient.Builder builder = GrammeClient.builder();
        ClientProperties clientProperties = new ClientProperties(properties, new Settings(environment));
        clientProperties.applyTo(builder);
        listeners.orderedStream().forEach(builder::listener);
        tracer.ifAvailable(builder::tracer);
        List<GrammeClientCustomizer> orderedCustomizers =
                customizers.orderedStream().toList();
        orderedCustomizers.forEach(customizer -> customizer.customize(builder));
        if (orderedCustomizers.isEmpty()) {
            // A customizer may have added endpoints.
            clientProperties.checkEndpoints();
        }
        try {
            return builder.build();
        } catch (IllegalArgumentException e) {
            throw new InvalidSettingsException("a gramme.* property is invalid: " + e.getMessage(), e);
        }
    }
}
