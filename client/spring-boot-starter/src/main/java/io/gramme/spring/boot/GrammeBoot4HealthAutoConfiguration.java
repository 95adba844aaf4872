package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import java.util.Map;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.CompositeHealthContributor;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthContributor;
import org.springframework.context.annotation.Bean;

/** Adds the {@code gramme} health indicator on Spring Boot 4, unless {@code management.health.gramme.enabled=false}. */
@AutoConfiguration(
        after = GrammeAutoConfiguration.class,
        afterName = "io.gramme.spring.boot.GrammeHealthAutoConfiguration")
@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("gramme")
@ConditionalOnBean(GrammeClient.class)
public class GrammeBoot4HealthAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean(name = {"grammeHealthIndicator", "grammeHealthContributor"})
    HealthContributor grammeHealthContributor(Map<String, GrammeClient> clients) {
        return clients.size() == 1
                ? new Indicator(clients.values().iterator().next())
                : CompositeHealthContributor.fromMap(clients, Indicator::new);
    }

    private static final class Indicator extends AbstractHealthIndicator {
        private final GrammeClient client;

        Indicator(GrammeClient client) {
            super(HealthDetails.FAILURE_MESSAGE);
            this.client = client;
        }

        @Override
        protected void doHealthCheck(Health.Builder health) {
            health.withDetails(HealthDetails.of(client)).up();
        }
    }
}
