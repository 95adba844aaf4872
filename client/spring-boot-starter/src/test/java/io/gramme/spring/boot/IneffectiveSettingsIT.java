package io.gramme.spring.boot;

import static io.gramme.spring.boot.TestApplication.ADDRESS;
import static io.gramme.spring.boot.TestApplication.BOOT_3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.gramme.client.GrammeClient;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.cache.GrammeCacheManager;
import io.gramme.spring.session.GrammeSessionRepository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.assertj.ApplicationContextAssertProvider;
import org.springframework.boot.test.context.runner.AbstractApplicationContextRunner;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.context.runner.ReactiveWebApplicationContextRunner;
import org.springframework.boot.test.context.runner.WebApplicationContextRunner;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.cache.support.NoOpCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.core.io.support.SpringFactoriesLoader;
import org.springframework.session.MapSessionRepository;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;

/** A setting that cannot take effect stops the application, and one that can does not. Runs on Boot 3 and 4. */
class IneffectiveSettingsIT {
    private final WebApplicationContextRunner application = TestApplication.servlet();
    private final WebApplicationContextRunner caches = application.withPropertyValues("gramme.cache.enabled=true");
    private final WebApplicationContextRunner sessions = application.withPropertyValues("gramme.session.enabled=true");

    /** Returns the text that Spring Boot prints when the application fails to start. */
    private static String startupError(AbstractApplicationContextRunner<?, ?, ?> runner) {
        StringBuilder description = new StringBuilder();
        runner.run((ApplicationContextAssertProvider<?> context) -> {
            assertThat(context.getStartupFailure()).as("the startup failure").isNotNull();
            FailureAnalyzer analyzer =
                    SpringFactoriesLoader.forDefaultResourceLocation()
                            .load(FailureAnalyzer.class, (type, name, failure) -> {})
                            .stream()
                            .filter(InvalidSettingsException.Analyzer.class::isInstance)
                            .findFirst()
                            .orElseThrow();
            FailureAnalysis analysis = analyzer.analyze(context.getStartupFailure());
            assertThat(analysis).as("%s", context.getStartupFailure()).isNotNull();
            description.append(analysis.getDescription());
        });
        return description.toString();
    }

    private static void assertStarts(AbstractApplicationContextRunner<?, ?, ?> runner) {
        runner.run((ApplicationContextAssertProvider<?> context) ->
                assertThat(context.getStartupFailure()).isNull());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gramme.endpoint=a                               | gramme.endpoint is not a known property: under gramme, use endpoints, token
            gramme.cache.ttl=1m                             | under gramme.cache, use enabled, bucket-prefix, time-to-live, caches
            gramme.cache.caches.books.ttl=1m                | under gramme.cache.caches.books, use time-to-live
            gramme.session.timeout=1m                       | under gramme.session, use enabled, bucket
            gramme.token.file=a                             | gramme.token.file is not a known property
            gramme.session=true                             | under gramme.session, use enabled, bucket
            gramme.cache.caches.user.rights.time-to-live=1m | "[user.rights]"
            gramme.cache.caches.user/roles.timeToLive=1m    | "[user/roles]"
            gramme.cache.time-to-live=600                   | gramme.cache.time-to-live is 600, which has no unit: write 600s
            gramme.cache.caches.user_Roles.time-to-live=600 | time-to-live is 600, which has no unit
            gramme.cache.caches[a.B].time-to-live=600       | gramme.cache.caches[a.B].time-to-live is 600, which has no unit
            gramme.cache.time-to-live=-1s                   | gramme.cache.time-to-live is -1s: use a positive duration, or 0 for no expiry
            gramme.cache.time-to-live=36500d                | gramme.cache.time-to-live is 36500d: use at most 7320d
            gramme.request-timeout=5                        | gramme.request-timeout is 5, which has no unit
            gramme.attempt-timeout=1                        | gramme.attempt-timeout is 1, which has no unit
            gramme.max-attempts=11                          | maxAttempts must be 1..10
            gramme.endpoints=                               | gramme.endpoints is empty
            gramme.endpoints=ftp://a                        | gramme.endpoints cannot be used
            gramme.key=app.key                              | set gramme.cert too
            gramme.token-file=nowhere.token                 | gramme.token-file cannot be used: cannot read the access token: nowhere.token
            gramme.session.bucket=                          | gramme.session.bucket results in the bucket name ""
            """)
    void refusesAnInvalidProperty(String property, String message) {
        assertThat(startupError(caches.withPropertyValues("gramme.session.enabled=true", property)))
                .contains(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gramme.cache.time-to-live=5m | set gramme.cache.enabled to true
            gramme.session.bucket=shop   | set gramme.session.enabled to true
            gramme.request-timeout=5000  | gramme.request-timeout is 5000, which has no unit
            gramme.token=${UNSET_TOKEN}  | gramme.token contains an unresolved placeholder
            """)
    void warnsAboutSuspiciousSettingsButStarts(String property, String message) {
        Logger logger = (Logger) LoggerFactory.getLogger("io.gramme.spring.boot");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try {
            assertStarts(application.withPropertyValues(property));
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list)
                .extracting(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .contains(message);
    }

    @Test
    void refusesACacheNameWithAColon() {
        Map<String, Object> file = Map.of("gramme.cache.caches.user:roles.time-to-live", "10s");
        assertThat(startupError(with(caches, new MapPropertySource("file", file))))
                .contains("\"[user:roles]\"");
    }

    @Test
    void refusesAPrefixThatLeavesNoRoomForACacheName() {
        assertThat(startupError(caches.withPropertyValues("gramme.cache.bucket-prefix=" + "p".repeat(128))))
                .contains("gramme.cache.bucket-prefix", "1 to 128 bytes");
    }

    @Test
    void listsAllUnknownPropertiesWithoutTheirValues() {
        assertThat(startupError(application.withPropertyValues("gramme.tokn=s3cret", "gramme.hedge=true")))
                .contains("gramme.tokn", "gramme.hedge ")
                .doesNotContain("s3cret");
    }

    @Test
    void acceptsEverySpellingThatSpringBootBinds() {
        Map<String, Object> file = Map.of(
                "gramme.endpoints[0]", ADDRESS,
                "gramme.requestTimeout", 5000,
                "gramme.max_attempts", 3,
                "gramme.cache.time-to-live", 0,
                "gramme.cache.caches[user:roles].time-to-live", "10s",
                "gramme.cache.caches.[user.rights].time-to-live", "10s",
                "gramme.cache.caches.userProfiles.timeToLive", "PT10S",
                "gramme.cache.caches.by_id-2.time-to-live", "10s",
                "gramme.cache.caches", "");
        with(caches, new MapPropertySource("file", file))
                .run(context -> assertThat(
                                context.getBean(GrammeCacheManager.class).getCacheNames())
                        .containsExactlyInAnyOrder("user:roles", "user.rights", "userProfiles", "by_id-2"));
    }

    @Test
    void acceptsTheVariablesOfKubernetesAndOfOtherGrammePrograms() {
        assertStarts(withVariables(
                        caches,
                        Map.of(
                                "GRAMME_TOKEN", "secret",
                                "GRAMME_DIR", "/var/lib/gramme",
                                "GRAMME_SERVICE_HOST", "127.0.0.1",
                                "GRAMME_PORT", "tcp://127.0.0.1:7070",
                                "GRAMME_PORT_7070_TCP_ADDR", "127.0.0.1",
                                "GRAMME_CACHE_SERVICE_PORT", "7070",
                                "GRAMME_CACHE_CACHES_BOOKS_TIME_TO_LIVE", "5m"))
                .withSystemProperties("gramme.home=/opt/gramme"));
    }

    @Test
    void acceptsPropertiesThatTheApplicationReads() {
        WebApplicationContextRunner withReaders = application
                .withBean(Orders.class)
                .withBean(Shared.class)
                .withBean(Nested.class)
                .withPropertyValues(
                        "gramme.ordersBucket=orders",
                        "gramme.region=west",
                        "gramme.shop.name=corner",
                        "gramme.address=" + ADDRESS,
                        "gramme.endpoints=${gramme.address}");
        assertStarts(withReaders);
        assertThat(startupError(withReaders.withPropertyValues("gramme.other=1")))
                .startsWith("gramme.other is not");
        assertStarts(withReaders.withPropertyValues("gramme.other=1", "gramme.ignore-unknown-properties=true"));
    }

    static class Orders {
        Orders(@Value("${gramme.orders-bucket:none}") String bucket) {}
    }

    @ConfigurationProperties("gramme")
    static class Shared {
        String region;
    }

    @ConfigurationProperties(prefix = "gramme.shop")
    static class Nested {}

    @Test
    void refusesCachesThatAnotherBeanProvides() {
        assertThat(startupError(caches.withBean("local", ConcurrentMapCacheManager.class)))
                .isEqualTo("gramme.cache.enabled is true, but the bean 'local' provides the caches: "
                        + "remove that bean, or set gramme.cache.enabled to false");
        assertThat(startupError(caches.withBean("cacheResolver", SimpleCacheResolver.class, new NoOpCacheManager())))
                .contains("'cacheResolver'");
        assertStarts(caches.withBean(OwnCaches.class));
    }

    static class OwnCaches {
        @Bean
        GrammeCacheManager mine(GrammeClient client) {
            return new GrammeCacheManager(
                    client, "mine.", new JavaCodec(getClass().getClassLoader()));
        }
    }

    @Test
    void refusesCacheAnnotationsWithoutEnableCaching() {
        assertThat(startupError(caches.withBean(Prices.class))).contains("$Prices", "add @EnableCaching");
        assertStarts(caches.withBean(Prices.class).withUserConfiguration(CachingEnabled.class));
    }

    static class Prices {
        @Cacheable("prices")
        public int of(String item) {
            return item.length();
        }
    }

    @Test
    void refusesACacheTypeWithoutTheCacheModuleOfBoot4() {
        assumeFalse(BOOT_3);
        String exclusion =
                "spring.autoconfigure.exclude=org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration";
        assertThat(startupError(caches.withPropertyValues("spring.cache.type=none", exclusion)
                        .withClassLoader(new FilteredClassLoader("org.springframework.boot.cache."))))
                .startsWith("spring.cache.type is none, but")
                .contains("spring-boot-starter-cache is missing");
    }

    @Test
    void acceptsAFeatureWhoseAutoConfigurationIsExcluded() {
        assertStarts(caches.withUserConfiguration(CachingEnabled.class)
                .withPropertyValues("spring.autoconfigure.exclude=" + GrammeCacheAutoConfiguration.class.getName()));
    }

    @Test
    void refusesSessionsWithoutSpringSession() {
        assertThat(startupError(sessions.withClassLoader(new FilteredClassLoader("org.springframework.session."))))
                .isEqualTo("gramme.session.enabled is true, but the dependency org.springframework.session:"
                        + "spring-session-core is missing: add it, or set gramme.session.enabled to false");
    }

    @Test
    void refusesSessionsWithoutTheSessionModuleOfBoot4() {
        assumeFalse(BOOT_3);
        String module = "org.springframework.boot.session.";
        assertThat(startupError(sessions.withClassLoader(new FilteredClassLoader(module))
                        .withPropertyValues(
                                "spring.autoconfigure.exclude=" + module + "autoconfigure.SessionAutoConfiguration")))
                .contains("org.springframework.boot:spring-boot-session is missing");
    }

    @Test
    void refusesSessionsInWebFluxButNotInABatchJob() {
        String enabled = "gramme.session.enabled=true";
        assertThat(startupError(TestApplication.on(new ReactiveWebApplicationContextRunner())
                        .withPropertyValues(enabled)))
                .contains("WebFlux");
        assertStarts(TestApplication.on(new ApplicationContextRunner()).withPropertyValues(enabled));
    }

    @Test
    void refusesSessionsThatAnotherBeanStores() {
        assertThat(startupError(sessions.withBean(
                        "local", MapSessionRepository.class, () -> new MapSessionRepository(new HashMap<>()))))
                .contains("the bean 'local' stores the sessions");
    }

    @Test
    void refusesARepositoryThatNoFilterUses() {
        assertThat(startupError(sessions.withBean(OwnSessions.class))).contains("add @EnableSpringHttpSession");
        assertStarts(sessions.withBean(OwnSessions.class).withBean(SessionFilter.class));
    }

    static class OwnSessions {
        @Bean
        GrammeSessionRepository mine(GrammeClient client) {
            JavaCodec codec = new JavaCodec(getClass().getClassLoader());
            return new GrammeSessionRepository(client, "mine", codec, Clock.systemUTC(), new SecureRandom());
        }
    }

    @EnableSpringHttpSession
    static class SessionFilter {}

    @Test
    void refusesTlsFilesNextToPlainEndpoints(@TempDir Path dir) throws Exception {
        String ca = certificate(dir).toString();
        WebApplicationContextRunner withCa = application.withPropertyValues("gramme.ca=" + ca);
        assertThat(startupError(withCa)).contains("gramme.ca has no effect", "use https:// endpoints");
        assertStarts(withCa.withPropertyValues("gramme.endpoints=" + ADDRESS));
        assertStarts(with(withCa, new MapPropertySource("override", Map.of("gramme.endpoints", "http://" + ADDRESS))));
        assertStarts(withVariables(application, Map.of("GRAMME_CA", ca, "GRAMME_ENDPOINTS", "http://" + ADDRESS)));
    }

    @Test
    void refusesACertificateWithoutItsKey(@TempDir Path dir) throws Exception {
        assertThat(startupError(application.withPropertyValues(
                        "gramme.endpoints=https://" + ADDRESS, "gramme.cert=" + certificate(dir))))
                .startsWith("gramme.cert without gramme.key cannot be used");
    }

    /** Writes some certificate of the JVM's trust store to a PEM file. */
    private static Path certificate(Path dir) throws GeneralSecurityException, IOException {
        TrustManagerFactory trustFactory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustFactory.init((KeyStore) null);
        byte[] encoded = ((X509TrustManager) trustFactory.getTrustManagers()[0]).getAcceptedIssuers()[0].getEncoded();
        return Files.writeString(
                dir.resolve("ca.crt"),
                "-----BEGIN CERTIFICATE-----\n" + Base64.getMimeEncoder().encodeToString(encoded)
                        + "\n-----END CERTIFICATE-----\n");
    }

    private static WebApplicationContextRunner withVariables(
            WebApplicationContextRunner runner, Map<String, Object> variables) {
        return with(runner, new SystemEnvironmentPropertySource("test-systemEnvironment", variables));
    }

    private static WebApplicationContextRunner with(WebApplicationContextRunner runner, PropertySource<?> source) {
        return runner.withInitializer(
                context -> context.getEnvironment().getPropertySources().addFirst(source));
    }
}
