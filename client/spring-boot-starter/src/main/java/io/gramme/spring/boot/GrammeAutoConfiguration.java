package io.gramme.spring.boot;

import io.gramme.client.ClientListener;
import io.gramme.client.ClientTracer;
import io.gramme.client.GrammeClient;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.PropertyMapper;
import org.springframework.context.annotation.Bean;

/**
 * Creates a {@link GrammeClient} from the {@code gramme.*} properties, unless the application defines its own. The
 * client is closed with the application context.
 */
@AutoConfiguration
@EnableConfigurationProperties(GrammeProperties.class)
public class GrammeAutoConfiguration {
    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    GrammeClient grammeClient(
            GrammeProperties properties,
            ObjectProvider<ClientListener> listeners,
            ObjectProvider<ClientTracer> tracer,
            ObjectProvider<GrammeClientCustomizer> customizers) {
        GrammeClient.Builder builder = GrammeClient.builder();
        PropertyMapper map = PropertyMapper.get().alwaysApplyingWhenNonNull();
        map.from(properties.tokenFile()).to(builder::tokenFile);
        // The property is empty if it refers to an unset variable.
        map.from(properties.token()).whenHasText().to(builder::token);
        map.from(properties.ca()).to(builder::trust);
        showCertificate(builder, properties.cert(), properties.key());
        properties.endpoints().forEach(builder::endpoint);
        map.from(properties.requestTimeout()).to(builder::requestTimeout);
        map.from(properties.attemptTimeout()).to(builder::attemptTimeout);
        map.from(properties.maxAttempts()).to(builder::maxAttempts);
        map.from(properties.maxInFlightPerNode()).to(builder::maxInFlightPerNode);
        map.from(properties.maxPending()).to(builder::maxPending);
        map.from(properties.hedging()).to(builder::hedging);
        listeners.orderedStream().forEach(builder::listener);
        tracer.ifAvailable(builder::tracer);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.build();
    }

    private static void showCertificate(GrammeClient.Builder builder, @Nullable Path certificate, @Nullable Path key) {
        if (certificate != null) {
            builder.certificate(certificate, key == null ? certificate : key);
        } else if (key != null) {
            throw new IllegalArgumentException("gramme.key is a key without a certificate: set gramme.cert too");
        }
    }
}
