package io.gramme.spring.boot;

import static io.gramme.spring.boot.TestApplication.ADDRESS;
import static io.gramme.spring.boot.TestApplication.BOOT_3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.gramme.client.ClientTracer;
import io.gramme.client.GrammeClient;
import io.gramme.spring.cache.GrammeCacheManager;
import io.gramme.spring.session.GrammeSessionRepository;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.session.SessionRepository;

/** The beans that each property produces. Runs on Spring Boot 3 and 4. */
class AutoConfigurationIT {
    private final WebApplicationContextRunner application =
            TestApplication.servlet().withUserConfiguration(CachingEnabled.class);

    @Test
    void addsNoCachesOrSessionsByDefault() {
        application.run(context -> assertThat(context)
                .hasSingleBean(GrammeClient.class)
                .hasBean("grammeHealthContributor")
                .doesNotHaveBean(ClientTracer.class)
                .doesNotHaveBean(GrammeCacheManager.class)
                .doesNotHaveBean(SessionRepository.class));
    }

    @Test
    void addsCachesAndSessionsWhenEnabled() {
        application
                .withPropertyValues(
                        "gramme.cache.enabled=true",
                        "gramme.cache.caches.books.time-to-live=5m",
                        "spring.cache.cache-names=books,authors",
                        "gramme.session.enabled=true")
                .run(context -> {
                    assertThat(context.getBean(CacheManager.class)).isInstanceOf(GrammeCacheManager.class);
                    assertThat(context.getBean(CacheManager.class).getCacheNames())
                            .containsExactly("books", "authors");
                    assertThat(timeout(context)).hasMinutes(30);
                    assertThat(context)
                            .hasBean("springSessionRepositoryFilter")
                            .hasBean("sessionRepositoryFilterRegistration");
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "0"})
    void readsEverySpellingOfFalse(String off) {
        application
                .withPropertyValues("gramme.cache.enabled=" + off, "gramme.session.enabled=" + off)
                .run(context -> assertThat(context)
                        .doesNotHaveBean(GrammeCacheManager.class)
                        .doesNotHaveBean(SessionRepository.class));
    }

    @ParameterizedTest
    @CsvSource({"7m, '', 420", "90, '', 90", "7m, 45, 45"})
    void takesTheSessionTimeoutFromBootsProperties(String serverTimeout, String sessionTimeout, long seconds) {
        application
                .withPropertyValues(
                        "gramme.session.enabled=true",
                        "server.servlet.session.timeout=" + serverTimeout,
                        "spring.session.timeout=" + sessionTimeout)
                .run(context -> assertThat(timeout(context)).hasSeconds(seconds));
    }

    @Test
    void takesTheSessionTimeoutFromTheBeanOfBoot4() {
        assumeFalse(BOOT_3);
        Boot4.withTimeout(application.withPropertyValues("gramme.session.enabled=true"), Duration.ofMinutes(3))
                .run(context -> assertThat(timeout(context)).hasMinutes(3));
    }

    private static Duration timeout(ApplicationContext context) {
        return context.getBean(GrammeSessionRepository.class).createSession().getMaxInactiveInterval();
    }

    @Test
    void appliesACustomizerForAnyCacheManager() {
        List<CacheManager> customized = new ArrayList<>();
        (BOOT_3 ? Boot3.withCustomizer(application, customized) : Boot4.withCustomizer(application, customized))
                .withPropertyValues("gramme.cache.enabled=true")
                .run(context -> assertThat(customized).containsExactly(context.getBean(GrammeCacheManager.class)));
    }

    @Test
    void publishesTheSameCacheMetricsWithAndWithoutBootsCacheModule() {
        WebApplicationContextRunner caching = application.withPropertyValues(
                "gramme.cache.enabled=true", "gramme.cache.caches.books.time-to-live=5m");
        FilteredClassLoader withoutModule = new FilteredClassLoader(
                "org.springframework.boot.cache.", "org.springframework.boot.actuate.metrics.cache.");
        caching.run(AutoConfigurationIT::assertCacheMetrics);
        caching.withClassLoader(withoutModule)
                .withPropertyValues("spring.autoconfigure.exclude=" + cacheAutoConfigurations())
                .run(AutoConfigurationIT::assertCacheMetrics);
    }

    private static void assertCacheMetrics(ApplicationContext context) {
        assertThat(context.getBean(MeterRegistry.class).find("cache.puts").meters())
                .extracting(meter -> Tags.of(meter.getId().getTags()))
                .containsExactly(Tags.of("cache", "books", "name", "books", "cache.manager", "cacheManager"));
    }

    private static String cacheAutoConfigurations() {
        return BOOT_3
                ? "org.springframework.boot.actuate.autoconfigure.metrics.cache.CacheMetricsAutoConfiguration"
                : "org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration,"
                        + "org.springframework.boot.cache.autoconfigure.metrics.CacheMetricsAutoConfiguration";
    }

    @Test
    void omitsTheHealthIndicatorWhenDisabled() {
        application
                .withPropertyValues("management.health.gramme.enabled=false")
                .run(context -> assertThat(context).doesNotHaveBean("grammeHealthContributor"));
    }

    @Test
    void startsWithoutAnyOptionalLibrary() {
        FilteredClassLoader withoutOptionalLibraries = new FilteredClassLoader(
                "io.micrometer.core.",
                "io.opentelemetry.",
                "org.springframework.session.",
                "org.springframework.boot.actuate.autoconfigure.health.",
                "org.springframework.boot.health.");
        application
                .withClassLoader(withoutOptionalLibraries)
                .withPropertyValues("gramme.cache.enabled=true")
                .run(context -> assertThat(context)
                        .hasSingleBean(GrammeCacheManager.class)
                        .doesNotHaveBean("grammeHealthContributor"));
    }

    @Test
    void keepsTheApplicationsOwnBeans() {
        application
                .withBean(
                        "mine",
                        GrammeClient.class,
                        () -> GrammeClient.builder().endpoint(ADDRESS).build())
                .withBean(ConcurrentMapCacheManager.class)
                .run(context -> {
                    assertThat(context.getBeanNamesForType(GrammeClient.class)).containsExactly("mine");
                    assertThat(context.getBean(CacheManager.class)).isInstanceOf(ConcurrentMapCacheManager.class);
                });
    }

    /** Applications do this in their tests. */
    @Test
    void letsTheCacheTypeTakePrecedence() {
        application
                .withPropertyValues("gramme.cache.enabled=true", "spring.cache.type=none")
                .run(context -> assertThat(context.getBean(CacheManager.class)).isInstanceOf(NoOpCacheManager.class));
    }

    @Test
    void appliesEveryPropertyAndThenTheCustomizers(@TempDir Path dir) throws Exception {
        Path token = Files.writeString(dir.resolve("app.token"), "secret\n");
        AtomicInteger calls = new AtomicInteger();
        application
                .withPropertyValues(
                        "gramme.endpoints=http://" + ADDRESS + ",http://" + ADDRESS + "/",
                        "gramme.token-file=" + token,
                        "gramme.token=",
                        "gramme.ca=",
                        "gramme.request-timeout=3s",
                        "gramme.attempt-timeout=500ms",
                        "gramme.max-attempts=3",
                        "gramme.max-in-flight-per-node=10",
                        "gramme.max-pending=100",
                        "gramme.region=default",
                        "gramme.failover=us, ap",
                        "gramme.hedging=false")
                .withBean(GrammeClientCustomizer.class, () -> builder -> {
                    calls.incrementAndGet();
                    assertThat(builder).extracting("headers").isEqualTo(Map.of("Authorization", "Bearer secret"));
                    assertThat(builder)
                            .extracting(
                                    "requestTimeout",
                                    "attemptTimeout",
                                    "maxAttempts",
                                    "maxInFlightPerNode",
                                    "maxPending",
                                    "hedging")
                            .containsExactly(Duration.ofSeconds(3), Duration.ofMillis(500), 3, 10, 100, false);
                    assertThat(builder)
                            .extracting("region", "failover")
                            .containsExactly("default", List.of("us", "ap"));
                })
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(calls).hasValue(1);
    }

    /** Loaded only on Boot 3. */
    private static final class Boot3 {
        static WebApplicationContextRunner withCustomizer(
                WebApplicationContextRunner runner, List<CacheManager> customized) {
            return runner.withBean(Customizer.class, () -> new Customizer(customized));
        }

        record Customizer(List<CacheManager> seen)
                implements org.springframework.boot.autoconfigure.cache.CacheManagerCustomizer<CacheManager> {
            @Override
            public void customize(CacheManager caches) {
                seen.add(caches);
            }
        }
    }

    /** Loaded only on Boot 4. */
    private static final class Boot4 {
        static WebApplicationContextRunner withCustomizer(
                WebApplicationContextRunner runner, List<CacheManager> customized) {
            return runner.withBean(Customizer.class, () -> new Customizer(customized));
        }

        static WebApplicationContextRunner withTimeout(WebApplicationContextRunner runner, Duration timeout) {
            return runner.withBean(SessionTimeout.class, () -> () -> timeout);
        }

        record Customizer(List<CacheManager> seen) implements CacheManagerCustomizer<CacheManager> {
            @Override
            public void customize(CacheManager caches) {
                seen.add(caches);
            }
        }
    }
}
