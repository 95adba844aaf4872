package io.gramme.spring.boot;

import io.gramme.client.metrics.MicrometerListener;
import io.gramme.spring.cache.GrammeCache;
import io.gramme.spring.cache.GrammeCacheMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration;
import org.springframework.boot.actuate.metrics.cache.CacheMeterBinderProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Registers client and cache metrics if the application has a {@link MeterRegistry}. */
@AutoConfiguration(after = CompositeMeterRegistryAutoConfiguration.class, before = GrammeAutoConfiguration.class)
@ConditionalOnClass({MeterRegistry.class, CacheMeterBinderProvider.class})
@ConditionalOnBean(MeterRegistry.class)
public class GrammeMetricsAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    MicrometerListener grammeMetrics(MeterRegistry registry) {
        return new MicrometerListener(registry);
    }

    @Bean
    CacheMeterBinderProvider<GrammeCache> grammeCacheMetrics() {
        return GrammeCacheMetrics::new;
    }
}
