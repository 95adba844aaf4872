package io.gramme.spring.boot;

import io.gramme.client.GrammeClient;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.cache.GrammeCacheManager;
import java.time.Duration;
import org.springframework.beans.factory.BeanClassLoaderAware;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizers;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.cache.CacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;

/**
 * Stores caches in Gramme if {@code gramme.cache.enabled=true} and there is no other {@link CacheManager}. An explicit
 * {@code spring.cache.type}, such as {@code none} in a test, takes precedence.
 */
@AutoConfiguration(
        after = GrammeAutoConfiguration.class,
        beforeName = {
            "org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration",
            "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration"
        })
@Conditional(FeatureChecks.CachesRequested.class)
@ConditionalOnBean(GrammeClient.class)
@ConditionalOnMissingBean(value = CacheManager.class, name = "cacheResolver")
public class GrammeCacheAutoConfiguration implements BeanClassLoaderAware {
    /** Nodes reject writes with a TTL of more than 20 years. */
    private static final int MAX_TTL_DAYS = 20 * 366;

    private ClassLoader classLoader = GrammeCacheAutoConfiguration.class.getClassLoader();

    @Override
    public void setBeanClassLoader(ClassLoader loader) {
        classLoader = loader;
    }

    @Bean
    GrammeCacheManager cacheManager(
            GrammeClient client,
            GrammeProperties properties,
            Environment environment,
            ObjectProvider<Customizers> customizers) {
        Settings settings = new Settings(environment);
        settings.durations("gramme.cache", GrammeProperties.Cache.class)
                .forEach((name, timeToLive) -> checkTimeToLive(settings, name, timeToLive));
        GrammeProperties.Cache cacheProperties = properties.cache();
        Settings.requireBucket("gramme.cache.bucket-prefix", cacheProperties.bucketPrefix() + "x");
        GrammeCacheManager caches =
                new GrammeCacheManager(client, cacheProperties.bucketPrefix(), new JavaCodec(classLoader));
        caches.setTimeToLive(cacheProperties.timeToLive());
        cacheProperties.caches().forEach((name, cache) -> {
            Settings.requireBucket("gramme.cache.caches", cacheProperties.bucketPrefix() + name);
            Duration cacheTtl = cache.timeToLive();
            caches.setTimeToLive(name, cacheTtl == null ? cacheProperties.timeToLive() : cacheTtl);
        });
        Binder.get(environment)
                .bind("spring.cache.cache-names", Bindable.listOf(String.class))
                .ifBound(names -> names.forEach(caches::addCache));
        customizers.forEach(each -> each.customize(caches));
        return caches;
    }

    /** Refuses every number without a unit, because users of other caches write both seconds and milliseconds. */
    private static void checkTimeToLive(Settings settings, String name, Duration timeToLive) {
        if (timeToLive.isNegative()) {
            throw new InvalidSettingsException(
                    name + " is " + settings.text(name) + ": use a positive duration, or 0 for no expiry");
        }
        if (timeToLive.toDays() > MAX_TTL_DAYS) {
            throw new InvalidSettingsException(
                    name + " is " + settings.text(name) + ": use at most " + MAX_TTL_DAYS + "d, or 0 for no expiry");
        }
        settings.numberWithoutUnit(name).ifPresent(number -> {
            throw new InvalidSettingsException(Settings.missingUnitMessage(name, number));
        });
    }

    /** Applies the application's {@code CacheManagerCustomizer} beans, whose package depends on Boot's version. */
    interface Customizers {
        void customize(GrammeCacheManager caches);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer.class)
    static class Boot3 {
        @Bean
        Customizers grammeBoot3CacheCustomizers(
                ObjectProvider<org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer<?>> beans) {
            return new org.springframework.boot.autoconfigure.cache.CacheManagerCustomizers(
                    beans.orderedStream().toList())::customize;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(CacheManagerCustomizer.class)
    static class Boot4 {
        @Bean
        Customizers grammeBoot4CacheCustomizers(ObjectProvider<CacheManagerCustomizer<?>> beans) {
            return new CacheManagerCustomizers(beans.orderedStream().toList())::customize;
        }
    }
}
