package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.cache.GrammeCacheManager;
import java.time.Duration;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration;
import org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnExpression;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;

/**
 * Stores caches in Gramme if {@code gramme.cache.enabled=true} and there is no other {@link CacheManager}. An explicit
 * {@code spring.cache.type}, such as {@code none} in a test, takes precedence.
 */
@AutoConfiguration(after = GrammeAutoConfiguration.class, before = CacheAutoConfiguration.class)
@ConditionalOnProperty("gramme.cache.enabled")
@ConditionalOnExpression("'${spring.cache.type:}'.isEmpty()")
@ConditionalOnBean(GrammeClient.class)
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
public class GrammeCacheAutoConfiguration implements BeanClassLoaderAware {
    private ClassLoader classes = GrammeCacheAutoConfiguration.class.getClassLoader();

    @Override
    public void setBeanClassLoader(ClassLoader loader) {
        classes = loader;
    }

    @Bean
    GrammeCacheManager cacheManager(
            GrammeClient client,
            GrammeProperties properties,
            ObjectProvider<CacheManagerCustomizer<GrammeCacheManager>> customizers) {
        GrammeProperties.Cache settings = properties.cache();
        GrammeCacheManager caches = new GrammeCacheManager(client, settings.bucketPrefix(), new JavaCodec(classes));
        caches.setTimeToLive(settings.timeToLive());
        settings.caches().forEach((name, cache) -> {
            Duration own = cache.timeToLive();
            caches.setTimeToLive(name, own == null ? settings.timeToLive() : own);
        });
        customizers.orderedStream().forEach(customizer -> customizer.customize(caches));
        return caches;
    }
}
