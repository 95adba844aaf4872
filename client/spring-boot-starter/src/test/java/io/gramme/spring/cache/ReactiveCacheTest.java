package io.gramme.spring.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.spring.JavaCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.NonBlocking;

/** Calls the cache through Spring's support for Reactor. A call that blocks on the paused store never returns. */
@Timeout(value = 5, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("full")
class ReactiveCacheTest {
    private final ManualStore store = new ManualStore();
    private final GrammeCache cache = newCache();
    private final Prices prices = GrammeCacheTest.proxy(cache, new Prices());

    static class Prices {
        @Cacheable(cacheNames = "prices", key = "#p0")
        public Object blocking(String key, Object value) {
            return value;
        }

        @Cacheable(cacheNames = "prices", key = "#p0", sync = true)
        public Mono<Object> once(String key, Mono<Object> value) {
            return value;
        }

        @CachePut(cacheNames = "prices", key = "#p0")
        public Mono<Object> putMono(String key, Object value) {
            return Mono.just(value);
        }

        @CachePut(cacheNames = "prices", key = "#p0")
        public Flux<Object> putFlux(String key, Object value) {
            return Flux.just(value);
        }

        @CacheEvict("prices")
        public Mono<Void> evict(String key) {
            return Mono.empty();
        }

        @CacheEvict(cacheNames = "prices", allEntries = true)
        public Mono<Void> clear() {
            return Mono.empty();
        }
    }

    private GrammeCache newCache() {
        return new GrammeCache(
                "prices", "cache.prices", store, new JavaCodec(getClass().getClassLoader()));
    }

    private Object stored(String key) {
        return newCache().get(key, Object.class);
    }

    @Test
    void reactiveMethodsDoNotWaitForWrites() {
        cache.put("old", 0);
        store.paused = true;
        assertThat(prices.clear().toFuture()).isCompleted();
        assertThat(prices.putMono("a", 1).toFuture()).isCompletedWithValue(1);
        assertThat(prices.putMono("b", 2).toFuture()).isCompletedWithValue(2);
        assertThat(prices.putFlux("c", 3).collectList().toFuture()).isCompletedWithValue(List.of(3));
        assertThat(prices.evict("a").toFuture()).isCompleted();
        store.drain();
        assertThat(Stream.of("old", "a", "b", "c").map(this::stored)).containsExactly(null, null, 2, List.of(3));
    }

    @Test
    void directCallsOnANonBlockingThreadDoNotWaitForWrites() throws InterruptedException {
        final class EventLoop extends Thread implements NonBlocking {
            @Override
            public void run() {
                cache.invalidate();
                cache.evictIfPresent("a");
                cache.put("a", 1);
            }
        }
        store.paused = true;
        Thread loop = new EventLoop();
        loop.setDaemon(true);
        loop.start();
        loop.join();
        store.drain();
        assertThat(stored("a")).isEqualTo(1);
    }

    @Test
    void aBlockingMethodInsideAPublisherWaitsForItsWrite() {
        store.failWrites = true;
        assertThat(Mono.fromCallable(() -> prices.blocking("a", 1)).toFuture()).isCompletedExceptionally();
    }

    @Test
    void syncSubscribesOnceEvenIfTheFirstCallerCancelsAndThePutFails() {
        store.failWrites = true;
        CompletableFuture<Object> slow = new CompletableFuture<>();
        AtomicInteger subscriptions = new AtomicInteger();
        Mono<Object> value = Mono.fromFuture(slow).doOnSubscribe(subscription -> subscriptions.incrementAndGet());
        CompletableFuture<Object> cancelled = prices.once("a", value).toFuture();
        List<CompletableFuture<Object>> results = new ArrayList<>();
        for (int caller = 0; caller < 20; caller++) {
            results.add(prices.once("a", value).toFuture());
        }
        cancelled.cancel(true);
        slow.complete(7);
        assertThat(results).allSatisfy(result -> assertThat(result).isCompletedWithValue(7));
        assertThat(subscriptions).hasValue(1);
    }
}
