package io.gramme.spring.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.ClientTracer;
import io.gramme.client.GrammeClient;
import io.gramme.spring.cache.GrammeCacheManager;
import io.gramme.spring.session.GrammeSessionRepository;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.cache.CacheAutoConfiguration;
import org.springframework.boot.autoconfigure.session.SessionAutoConfiguration;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Configuration;
import org.springframework.session.SessionRepository;

/** What an application gets by which property, and what it keeps of its own. Where a cluster should be nobody answers. */
class AutoConfigurationIT {
    private static final ServerSocket NOBODY = open();
    private static final String ADDRESS = "http://127.0.0.1:" + NOBODY.getLocalPort();

    private final WebApplicationContextRunner application = new WebApplicationContextRunner()
            .withPropertyValues("gramme.endpoints=" + ADDRESS)
            .withConfiguration(AutoConfigurations.of(
                    GrammeAutoConfiguration.class,
                    GrammeCacheAutoConfiguration.class,
                    GrammeSessionAutoConfiguration.class,
                    CacheAutoConfiguration.class,
                    SessionAutoConfiguration.class))
            .withUserConfiguration(Caching.class);

    private static ServerSocket open() {
        try {
            return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        } catch (IOException none) {
            throw new UncheckedIOException(none);
        }
    }

    @AfterAll
    static void close() throws IOException {
        NOBODY.close();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}

    @Test
    void bringsAClientAndNothingElseUnasked() {
        application.run(context -> assertThat(context)
                .hasSingleBean(GrammeClient.class)
                .doesNotHaveBean(ClientTracer.class)
                .doesNotHaveBean(GrammeCacheManager.class)
                .doesNotHaveBean(SessionRepository.class));
    }

    @Test
    void bringsCachesAndSessionsByProperty() {
        application
                .withPropertyValues(
                        "gramme.cache.enabled=true",
                        "gramme.cache.caches.books.time-to-live=5m",
                        "gramme.session.enabled=true",
                        "server.servlet.session.timeout=7m")
                .run(context -> {
                    assertThat(context.getBean(CacheManager.class)).isInstanceOf(GrammeCacheManager.class);
                    assertThat(context.getBean(CacheManager.class).getCacheNames())
                            .containsExactly("books");
                    assertThat(context.getBean(GrammeSessionRepository.class)
                                    .createSession()
                                    .getMaxInactiveInterval())
                            .hasMinutes(7);
                    assertThat(context).hasBean("springSessionRepositoryFilter");
                });
    }

    @Test
    void leavesAnApplicationsOwnBeansAlone() {
        application
                .withPropertyValues("gramme.cache.enabled=true")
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

    /** As applications do in their tests. */
    @Test
    void leavesCachesToWhoeverIsNamedForThem() {
        application
                .withPropertyValues("gramme.cache.enabled=true", "spring.cache.type=none")
                .run(context -> assertThat(context.getBean(CacheManager.class)).isInstanceOf(NoOpCacheManager.class));
    }

    @Test
    void takesEverySettingAndGivesTheApplicationTheLastWord(@TempDir Path folder) throws Exception {
        Path token = Files.writeString(folder.resolve("app.token"), "secret\n");
        AtomicInteger asked = new AtomicInteger();
        application
                .withPropertyValues(
                        "gramme.endpoints=" + ADDRESS + "," + ADDRESS + "/",
                        "gramme.token-file=" + token,
                        "gramme.token=",
                        "gramme.request-timeout=3s",
                        "gramme.attempt-timeout=500ms",
                        "gramme.max-attempts=3",
                        "gramme.max-in-flight-per-node=10",
                        "gramme.max-pending=100",
                        "gramme.hedging=false")
                .withBean(GrammeClientCustomizer.class, () -> builder -> {
                    asked.incrementAndGet();
                    assertThat(builder).extracting("headers").isEqualTo(Map.of("Authorization", "Bearer secret"));
                })
                .run(context -> assertThat(context).hasNotFailed());
        assertThat(asked).hasValue(1);
    }

    @Test
    void saysWhichSettingIsWrong() {
        application
                .withPropertyValues("gramme.key=app.key")
                .run(context ->
                        assertThat(context).getFailure().rootCause().hasMessageContaining("set gramme.cert too"));
        application
                .withPropertyValues("gramme.token-file=nowhere.token")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("cannot read the access token: nowhere.token"));
        application
                .withPropertyValues("gramme.max-attempts=11")
                .run(context -> assertThat(context).hasFailed());
        application
                .withPropertyValues("gramme.cache.enabled=true", "gramme.cache.time-to-live=-1s")
                .run(context -> assertThat(context).getFailure().rootCause().hasMessageContaining("0 for no expiry"));
    }
}
