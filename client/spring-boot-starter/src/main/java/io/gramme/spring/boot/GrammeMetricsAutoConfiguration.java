package io.gramme.spring.boot;

import io.gramme.client.metrics.MicrometerListener;
import io.gramme.spring.cache.GrammeCache;
import io.gramme.spring.cache.GrammeCacheManager;
import io.gramme.spring.cache.GrammeCacheMetrics;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.Map;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.cache.metrics.CacheMeterBinderProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Registers client and cache metrics if the application has a {@link MeterRegistry}. */
@AutoConfiguration(
        afterName = {
            "org.springframework.boot.actuate.autoconfigure.metrics.CompositeMeterRegistryAutoConfiguration",
            "org.springframework.boot.micrometer.metrics.autoconfigure.CompositeMeterRegistryAutoConfiguration"
        },
        before = GrammeAutoConfiguration.class)
@ConditionalOnClass(MeterRegistry.class)
@ConditionalOnSingleCandidate(MeterRegistry.class)
public class GrammeMetricsAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    MicrometerListener grammeMetrics(MeterRegistry registry) {
        return new MicrometerListener(registry);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.actuate.metrics.cache.CacheMeterBinderProvider.class)
    static class Boot3 {
        @Bean
        org.springframework.boot.actuate.metrics.cache.CacheMeterBinderProvider<GrammeCache> grammeCacheMetrics() {
            return GrammeCacheMetrics::new;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(CacheMeterBinderProvider.class)
    static class Boot4 {
        @Bean
        CacheMeterBinderProvider<GrammeCache> grammeBoot4CacheMetrics() {
            return GrammeCacheMetrics::new;
        }
    }

    /** Boot 4 binds cache metrics only with its optional cache module. This binds them with the same tags. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnMissingClass({
        "org.springframework.boot.actuate.metrics.cache.CacheMeterBinderProvider",
        "org.springframework.boot.cache.metrics.CacheMeterBinderProvider"
    })
    static class WithoutCacheModule {
        @Bean
        SmartInitializingSingleton grammeCacheMetricsBinder(ListableBeanFactory beans, MeterRegistry registry) {
            return () -> {
                Map<String, GrammeCacheManager> managers = beans.getBeansOfType(GrammeCacheManager.class);
                managers.forEach(
                        (bean, caches) -> bind(bean.replaceFirst("(?i)(?<=.)cacheManager$", ""), caches, registry));
            };
        }

        private static void bind(String manager, GrammeCacheManager caches, MeterRegistry registry) {
            for (String name : caches.getCacheNames()) {
                if (caches.getCache(name) instanceof GrammeCache cache) {
                    new GrammeCacheMetrics(cache, Tags.of("cache.manager", manager, "name", name)).bindTo(registry);
                }
            }
        }
    }
}
