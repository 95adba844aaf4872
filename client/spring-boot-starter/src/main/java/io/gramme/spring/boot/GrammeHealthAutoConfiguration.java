package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import java.util.Map;
import org.springframework.boot.actuate.autoconfigure.health.CompositeHealthContributorConfiguration;
import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.HealthContributor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Adds the {@code gramme} health indicator on Spring Boot 3, unless {@code management.health.gramme.enabled=false}. */
@AutoConfiguration(after = GrammeAutoConfiguration.class)
@ConditionalOnClass(ConditionalOnEnabledHealthIndicator.class)
@ConditionalOnEnabledHealthIndicator("gramme")
@ConditionalOnBean(GrammeClient.class)
public class GrammeHealthAutoConfiguration
        extends CompositeHealthContributorConfiguration<GrammeHealthIndicator, GrammeClient> {
    /** Called by Spring. */
    public GrammeHealthAutoConfiguration() {
        super(GrammeHealthIndicator::new);
    }

    @Bean
    @ConditionalOnMissingBean(name = {"grammeHealthIndicator", "grammeHealthContributor"})
    HealthContributor grammeHealthContributor(Map<String, GrammeClient> clients) {
        return createContributor(clients);
    }
}
