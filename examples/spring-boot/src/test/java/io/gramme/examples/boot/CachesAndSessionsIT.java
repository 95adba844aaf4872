package io.gramme.examples.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Items;
import io.gramme.client.Range;
import io.gramme.client.metrics.MicrometerListener;
import io.gramme.spring.JavaCodec;
import io.gramme.spring.cache.GrammeCacheManager;
import io.gramme.spring.session.GrammeSession;
import io.gramme.spring.session.GrammeSessionRepository;
import io.gramme.testkit.Await;
import io.gramme.testkit.GrammeExtension;
import io.gramme.testkit.RealCluster;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.interceptor.CacheInterceptor;

/** The starter's caches and sessions against the limits and conflict rules of a real cluster. */
class CachesAndSessionsIT {
    @RegisterExtension
    static final GrammeExtension CLUSTER = LongTimeoutCluster.extension();

    private static final JavaCodec CODEC = new JavaCodec(CachesAndSessionsIT.class.getClassLoader());
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** The collection of alice's sessions. It must not change, because releases share the index. */
    private static final String ALICE_INDEX_KEY = "principal.K9gGyX8OAK8aH8Myj6djqSaXI8jbj6xPk69x2xhtbpA";

    private static GrammeClient client;

    static class Evictions {
        @CacheEvict(cacheNames = "shutdown", allEntries = true)
        public CompletableFuture<Void> clear() {
            return CompletableFuture.completedFuture(null);
        }
    }

    @BeforeAll
    static void connect() {
        client = builder().build();
    }

    /**
     * The client retries all requests of a node that stalls for 1.5 s. The limit of requests in flight is also the size
     * of its retry budget, which must cover all attempts of the concurrent puts.
     */
    private static GrammeClient.Builder builder() {
        GrammeClient.Builder builder = GrammeClient.builder()
                .requestTimeout(TIMEOUT)
                .attemptTimeout(TIMEOUT)
                .maxAttempts(10)
                .maxInFlightPerNode(4_096);
        CLUSTER.cluster().nodes().forEach(node -> builder.endpoint(node.data().toString()));
        return builder;
    }

    private static void putBucketSettings(RealCluster cluster, String bucket, String settings) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(cluster.node(1).data().resolve("/v1/buckets/" + bucket))
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(settings))
                .build();
        HttpResponse<String> response = HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(201);
    }

    @AfterAll
    static void close() {
        client.close();
    }

    @TestFactory
    Stream<DynamicTest> sharedSessionScenarios() throws Exception {
        return SessionScenario.all(client);
    }

    /** Each manager stands for one process. */
    private static GrammeCacheManager manager() {
        return new GrammeCacheManager(client, "limits.", CODEC);
    }

    private static GrammeSessionRepository sessions() {
        return new GrammeSessionRepository(client, "limits-sessions", CODEC, Clock.systemUTC(), new SecureRandom());
    }

    @Test
    void morePutsThanTheSiblingLimitAllSucceed() throws Exception {
        int processes = 130;
        CyclicBarrier start = new CyclicBarrier(processes);
        List<Callable<Object>> puts = new ArrayList<>();
        for (int process = 0; process < processes; process++) {
            Cache cache = manager().getCache("contended");
            puts.add(() -> {
                start.await();
                cache.put("key", "value");
                return null;
            });
        }
        ExecutorService threads = Executors.newFixedThreadPool(processes);
        try {
            for (Future<Object> put : threads.invokeAll(puts)) {
                put.get();
            }
        } finally {
            threads.shutdownNow();
        }
        // Each of the three owners accepts at most one of the puts.
        assertThat(client.bucket("limits.contended", Codec.utf8(), CODEC)
                        .getAll("key")
                        .all())
                .hasSizeBetween(1, 3);
    }

    @Test
    void aHitRemovesAccumulatedSiblings() {
        Bucket<String, Object> bucket = client.bucket("limits.siblings", Codec.utf8(), CODEC);
        for (int sibling = 0; sibling < 5; sibling++) {
            bucket.put("key", "value", Context.none());
        }
        assertThat(manager().getCache("siblings").get("key", String.class)).isEqualTo("value");
        Await.until("the key", TIMEOUT, () -> bucket.getAll("key").isEmpty() ? "" : "still has siblings");
    }

    @Test
    void aShutdownWaitsForBackgroundWrites() throws InterruptedException {
        GrammeCacheManager manager = manager();
        manager.getCache("shutdown").put("key", "value");
        CacheInterceptor interceptor = new CacheInterceptor();
        interceptor.setCacheOperationSources(new AnnotationCacheOperationSource());
        interceptor.setCacheManager(manager);
        interceptor.afterSingletonsInstantiated();
        ProxyFactory proxy = new ProxyFactory(new Evictions());
        proxy.addAdvice(interceptor);

        ((Evictions) proxy.getProxy()).clear();
        manager.destroy();
        assertThat(manager().getCache("shutdown").get("key")).isNull();
    }

    @Test
    void oversizedValueErrorsNameTheBucketSizeAndSetting() {
        byte[] large = new byte[1_100_000];
        Cache cache = manager().getCache("large");
        assertThatThrownBy(() -> cache.put("key", large))
                .hasMessageContainingAll("1100027 bytes in the cache large", "bucket set limits.large maxValueBytes");

        GrammeSession session = sessions().createSession();
        session.setAttribute("user", "alice");
        session.setAttribute("upload", large);
        assertThatThrownBy(() -> sessions().save(session))
                .hasMessageContainingAll(
                        "a session of 1100",
                        "attribute upload takes 1100027",
                        "bucket set limits-sessions maxValueBytes");
    }

    @Test
    void aClearDeletesAllKeysWithoutARequestForEach() {
        Cache cache = manager().getCache("cleared");
        Cache neighbour = manager().getCache("cleared.not");
        neighbour.put("key", "value");
        IntStream.range(0, 20).forEach(key -> cache.put(key, "value"));
        SimpleMeterRegistry metrics = new SimpleMeterRegistry();
        try (GrammeClient instrumented =
                builder().listener(new MicrometerListener(metrics)).build()) {
            new GrammeCacheManager(instrumented, "limits.", CODEC)
                    .getCache("cleared")
                    .clear();
            Await.until("the metrics", TIMEOUT, () -> operations(metrics).isEmpty() ? "none yet" : "");
        }
        assertThat(operations(metrics)).containsOnly("clear");
        assertThat(IntStream.range(0, 20)).allMatch(key -> cache.get(key) == null);
        assertThat(neighbour.get("key")).isNotNull();
    }

    private static List<String> operations(SimpleMeterRegistry metrics) {
        return metrics.find("gramme.client.requests").meters().stream()
                .map(meter -> meter.getId().getTag("operation"))
                .toList();
    }

    @Test
    void indexEntriesExpireAfterTheirSessionsAndAreDeletedAtLogout(RealCluster cluster) throws Exception {
        String bucket = "short-lived";
        // The bucket's TTL must not apply to the entries.
        putBucketSettings(cluster, bucket, "{\"ttl\":\"1ms\",\"requireContext\":true}");
        GrammeSessionRepository sessions =
                new GrammeSessionRepository(client, bucket, CODEC, Clock.systemUTC(), new SecureRandom());
        GrammeSession session = sessions.createSession();
        session.setAttribute(PRINCIPAL_NAME_INDEX_NAME, "alice");
        sessions.save(session);
        session.changeSessionId();
        sessions.save(session);

        Bucket<String, byte[]> stored = client.bucket(bucket, Codec.utf8(), Codec.bytes());
        String key = session.getId().substring(0, 22);
        Instant sessionExpires = stored.getAll(key).all().get(0).expires();
        Items<String, byte[]> entries = stored.items(ALICE_INDEX_KEY, Codec.utf8());
        assertThat(entries.stream(Range.all())).singleElement().satisfies(entry -> {
            assertThat(entry.sort()).isEqualTo(key);
            assertThat(entry.versioned().expires()).isBetween(sessionExpires, sessionExpires.plusSeconds(3600));
        });
        assertThat(sessions.findByPrincipalName("alice")).hasSize(1);

        sessions.deleteById(session.getId());
        assertThat(entries.allSortKeys(Range.all())).isEmpty();
    }

    @Test
    void aLogoutReplacesTheWriteOfARequestThatExtendsTheTimeout() {
        GrammeSessionRepository sessions = sessions();
        GrammeSession created = sessions.createSession();
        created.setAttribute("user", "alice");
        sessions.save(created);
        GrammeSession staleSession = sessions.findById(created.getId());

        sessions.deleteById(created.getId());
        staleSession.setMaxInactiveInterval(Duration.ofDays(30));
        sessions.save(staleSession);

        Bucket<String, String> bucket = client.bucket("limits-sessions", Codec.utf8(), Codec.utf8());
        assertThat(bucket.getAll(created.getId().substring(0, 22)).all())
                .singleElement()
                .satisfies(logoutMarker -> assertThat(logoutMarker.value()).doesNotContain("alice"));
        assertThat(sessions.findById(created.getId())).isNull();
    }
}
