package io.gramme.spring.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.spring.JavaCodec;
import io.gramme.spring.cache.CacheStore.Encoded;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cache.Cache;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.SimpleCacheResolver;
import org.springframework.cache.support.SimpleCacheManager;

/** Calls the cache through Spring's interceptor. A call that blocks on the paused store never returns. */
@Timeout(value = 5, unit = java.util.concurrent.TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("full")
class GrammeCacheTest {
    private static final JavaCodec CODEC = new JavaCodec(GrammeCacheTest.class.getClassLoader());

    private final ManualStore store = new ManualStore();
    private final GrammeCache cache = newCache();
    private final AtomicInteger calls = new AtomicInteger();
    private final Prices prices = proxy(cache, new Prices(calls));

    static class Prices {
        private final AtomicInteger calls;

        Prices(AtomicInteger calls) {
            this.calls = calls;
        }

        private <T> T countCall(T result) {
            calls.incrementAndGet();
            return result;
        }

        @Cacheable(cacheNames = "prices", key = "#p0")
        public Object blocking(String key, Object value) {
            return countCall(value);
        }

        @Cacheable(cacheNames = "prices", key = "#p0", sync = true)
        public Object blockingOnce(String key, Object value) {
            return countCall(value);
        }

        @Cacheable(cacheNames = "prices", key = "#p0")
        public CompletableFuture<Object> future(String key, CompletableFuture<Object> value) {
            return countCall(value);
        }

        @Cacheable(cacheNames = "prices", key = "#p0", sync = true)
        public CompletableFuture<Object> futureOnce(String key, CompletableFuture<Object> value) {
            return countCall(value);
        }

        @CachePut(cacheNames = "prices", key = "#p0")
        public CompletableFuture<Object> put(String key, Object value) {
            return completedFuture(value);
        }

        @CacheEvict("prices")
        public CompletableFuture<Void> evict(String key) {
            return completedFuture(null);
        }

        @CacheEvict(cacheNames = "prices", allEntries = true)
        public CompletableFuture<Void> clear() {
            return completedFuture(null);
        }
    }

    /** Returns the cache of another process. */
    private GrammeCache newCache() {
        return new GrammeCache("prices", "cache.prices", store, CODEC);
    }

    @SuppressWarnings("unchecked")
    static <T> T proxy(Cache target, T bean) {
        SimpleCacheManager manager = new SimpleCacheManager();
        manager.setCaches(List.of(target));
        manager.afterPropertiesSet();
        CacheInterceptor interceptor = new CacheInterceptor();
        interceptor.setCacheOperationSources(new AnnotationCacheOperationSource());
        interceptor.setCacheResolver(new SimpleCacheResolver(manager));
        interceptor.afterSingletonsInstantiated();
        ProxyFactory factory = new ProxyFactory(bean);
        factory.addAdvice(interceptor);
        return (T) factory.getProxy();
    }

    private static Encoded encoded(Object value) {
        return new Encoded(CODEC.encode(value), CODEC.contentType());
    }

    private Object stored(String key) {
        return newCache().get(key, Object.class);
    }

    @Test
    void asynchronousMethodsDoNotWaitForWrites() {
        cache.put("old", 0);
        store.paused = true;
        assertThat(prices.clear()).isCompleted();
        assertThat(prices.put("a", 1)).isCompletedWithValue(1);
        assertThat(prices.put("b", 2)).isCompletedWithValue(2);
        assertThat(prices.future("d", completedFuture(4))).isCompletedWithValue(4);
        assertThat(prices.evict("a")).isCompleted();
        CompletableFuture<?> finished = cache.pendingWrites().whenFinished();
        assertThat(finished).isNotDone();
        store.drain();
        assertThat(finished).isDone();
        assertThat(Stream.of("old", "a", "b", "d").map(this::stored)).containsExactly(null, null, 2, 4);
    }

    @Test
    void blockingMethodsWaitForWritesEvenInsideAFuture() {
        store.failWrites = true;
        assertThatThrownBy(() -> prices.blocking("a", 1)).hasMessageContaining("unavailable");
        assertThat(completedFuture("a").thenApply(key -> prices.blocking(key, 1)))
                .isCompletedExceptionally();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClearListsTheKeysOnlyInAnOlderCluster(boolean isOlderCluster) {
        store.isOlderCluster = isOlderCluster;
        List<String> keys = List.of("a", "b", "c", "d", "e");
        keys.forEach(key -> cache.put(key, 1));
        cache.clear();
        assertThat(keys).allMatch(key -> stored(key) == null);
        assertThat(store.listRequests > 0).isEqualTo(isOlderCluster);
        assertThat(cache.counts().evictions()).isEqualTo(5);
    }

    @Test
    void aPutDuringAClearWaitsForOneStepAndIsNotDeleted() {
        List<String> keys = List.of("a", "b", "c", "d", "e", "f", "g");
        keys.forEach(key -> cache.put(key, 1));
        store.paused = true;
        prices.clear();
        prices.put("f", 2);
        assertThat(store.inFlight()).as("only the step is in flight").isEqualTo(1);
        store.drain();
        assertThat(store.clearSteps).isEqualTo(1);
        assertThat(keys.stream().map(this::stored)).containsExactly(null, null, null, null, null, 2, null);
    }

    @Test
    void aPutThatFailsForAnyReasonEvictsTheOutdatedValue() {
        List<String> keys = List.of("blocking", "background", "unserializable");
        keys.forEach(key -> cache.put(key, 1));
        store.failWrites = true;

        assertThatThrownBy(() -> cache.put("blocking", 2)).hasMessageContaining("unavailable");
        prices.put("background", 2);
        assertThatThrownBy(() -> cache.put("unserializable", new Object())).isInstanceOf(RuntimeException.class);

        assertThat(keys.stream().map(this::stored)).containsOnlyNulls();
    }

    @Test
    void aFailedClearIsReportedAndDoesNotBlockPuts() {
        store.failWrites = true;
        assertThatThrownBy(cache::clear).hasMessageContaining("unavailable");
        store.failWrites = false;
        cache.put("a", 1);
        assertThat(stored("a")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backgroundWritesBehaveLikeAMap(boolean isOlderCluster) {
        store.isOlderCluster = isOlderCluster;
        store.paused = true;
        Map<String, Object> model = new HashMap<>();
        Random random = new Random(1);
        for (int step = 0; step < 5_000; step++) {
            String key = "k" + random.nextInt(4);
            int action = random.nextInt(20);
            if (action < 9) {
                prices.put(key, step);
                model.put(key, step);
            } else if (action < 13) {
                prices.evict(key);
                model.remove(key);
            } else if (action == 13) {
                prices.clear();
                model.clear();
            } else if (action == 14) {
                while (store.inFlight() > 0) {
                    store.step(random);
                }
                assertThat(stored(key)).as("stored at step %d", step).isEqualTo(model.get(key));
            }
            for (int events = random.nextInt(8); events > 0; events--) {
                store.step(random);
            }
            for (String readKey : List.of("k0", "k1", "k2", "k3")) {
                assertThat(cache.get(readKey, Object.class))
                        .as("read at step %d", step)
                        .isEqualTo(model.get(readKey));
            }
        }
    }

    @Test
    void boundsTheBytesOfBackgroundPutsByEvictingInstead() {
        cache.put("last", "outdated");
        store.paused = true;
        Encoded large = new Encoded(new byte[ManualStore.MAX_VALUE_BYTES], "");
        for (int key = 0; key < PendingWrites.MAX_BYTES / large.bytes().length; key++) {
            cache.pendingWrites().writeInBackground("k" + key, large);
        }
        assertThat(prices.put("last", "new")).isCompletedWithValue("new");
        store.drain();
        assertThat(stored("last")).isNull();
        assertThat(store.read("k63").isEmpty()).isFalse();
        prices.put("last", "new");
        store.drain();
        assertThat(stored("last")).isEqualTo("new");
    }

    @Test
    void boundsTheKeysAndRequestsOfBackgroundWrites() {
        store.paused = true;
        Encoded value = encoded(1);
        for (int key = 1; key <= PendingWrites.MAX_KEYS; key++) {
            cache.pendingWrites().writeInBackground("k" + key, value);
        }
        assertThat(store.inFlight()).isEqualTo(PendingWrites.MAX_IN_FLIGHT);
        assertThatThrownBy(() -> prices.evict("another").join())
                .hasMessageContaining("cache prices: 100000 keys are already waiting");
        // The remaining requests complete at once, which must not overflow the stack.
        store.paused = false;
        store.drain();
        assertThat(cache.pendingWrites().whenFinished()).isDone();
        assertThat(stored("k" + PendingWrites.MAX_PUTS)).isEqualTo(1);
        assertThat(stored("k" + (PendingWrites.MAX_PUTS + 1))).isNull();
    }

    @Test
    void syncCallsAnAsynchronousMethodOnce() {
        CompletableFuture<Object> slowLoad = new CompletableFuture<>();
        CompletableFuture<?> cancelled = cache.retrieve("b", () -> slowLoad);
        List<CompletableFuture<Object>> results = new ArrayList<>();
        for (int caller = 0; caller < 20; caller++) {
            results.add(prices.futureOnce("a", slowLoad));
            results.add(prices.futureOnce("b", slowLoad));
        }
        cancelled.cancel(true);
        slowLoad.complete(7);
        assertThat(results).allSatisfy(result -> assertThat(result).isCompletedWithValue(7));
        assertThat(calls).hasValue(1);
        assertThat(stored("b")).isEqualTo(7);
    }

    @Test
    void aFailedLoadFailsItsWaitersAndIsNotCached() {
        CompletableFuture<Object> slowLoad = new CompletableFuture<>();
        List<CompletableFuture<Object>> results =
                List.of(prices.futureOnce("a", slowLoad), prices.futureOnce("a", slowLoad));
        slowLoad.completeExceptionally(new IllegalStateException("no price"));
        assertThat(results)
                .allSatisfy(result -> assertThatThrownBy(result::join).hasRootCauseMessage("no price"));
        assertThat(prices.futureOnce("a", completedFuture(null))).isCompletedWithValue(null);
        assertThat(prices.futureOnce("a", completedFuture(1))).isCompletedWithValue(null);
    }

    @Test
    void anEvictionInvalidatesALoadInProgress() {
        CompletableFuture<Object> slowLoad = new CompletableFuture<>();
        CompletableFuture<Object> before = prices.futureOnce("a", slowLoad);
        cache.evict("a");
        assertThat(prices.futureOnce("a", completedFuture("new"))).isCompletedWithValue("new");
        slowLoad.complete("old");
        assertThat(before).isCompletedWithValue("old");
        assertThat(stored("a")).isEqualTo("new");
    }

    @Test
    void returnsTheLoadedValueIfOnlyThePutFails() {
        store.failWrites = true;
        Object notSerializable = new Object();
        assertThat(prices.blockingOnce("a", 1)).isEqualTo(1);
        assertThat(prices.blockingOnce("a", notSerializable)).isSameAs(notSerializable);
        assertThat(prices.futureOnce("a", completedFuture(2))).isCompletedWithValue(2);
        assertThat(prices.future("a", completedFuture(4))).isCompletedWithValue(4);
        assertThat(calls).hasValue(4);
    }

    @Test
    void aValueOverTheLimitEvictsTheOldOneAndNamesTheSetting() {
        cache.put("a", "outdated");
        byte[] large = new byte[1_100_000];
        String message = CODEC.encode(large).length + " bytes in the cache prices";
        assertThatThrownBy(() -> cache.put("a", large))
                .hasMessageContainingAll(message, "gramme bucket set cache.prices maxValueBytes=");
        assertThat(stored("a")).isNull();
        assertThatThrownBy(() -> cache.putIfAbsent("a", large)).hasMessageContaining(message);
    }

    @Test
    void concurrentPutsOfManyProcessesAllSucceed() {
        store.paused = true;
        List<CompletableFuture<Boolean>> puts = new ArrayList<>();
        for (int process = 0; process < 200; process++) {
            puts.add(newCache().pendingWrites().write("a", encoded(process)));
        }
        store.drain();
        assertThat(puts).allSatisfy(put -> assertThat(put).isCompleted());
        assertThat(store.read("a").all()).hasSize(1);
    }

    @Test
    void aHitDiscardsAccumulatedSiblingsButNotAConcurrentPut() {
        for (int sibling = 1; sibling <= 15; sibling++) {
            store.addSibling("a", encoded(sibling));
        }
        store.paused = true;
        assertThat(cache.get("a", Integer.class)).isEqualTo(15);
        assertThat(cache.get("a", Integer.class)).isEqualTo(15);
        assertThat(store.inFlight()).isEqualTo(1);
        store.addSibling("a", encoded(16));
        store.drain();
        assertThat(store.read("a").all()).hasSize(1);
        assertThat(stored("a")).isEqualTo(16);
    }
}
