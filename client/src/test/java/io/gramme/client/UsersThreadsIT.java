package io.gramme.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.TestNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Where a user's code runs, over real sockets: never where it could hold up the client. */
@Timeout(60)
class UsersThreadsIT {
    /** Tells by which thread it was used. */
    private static final class Tracing implements Codec<String> {
        final Set<String> encoders = ConcurrentHashMap.newKeySet();
        final Set<String> decoders = ConcurrentHashMap.newKeySet();

        @Override
        public byte[] encode(String value) {
            encoders.add(Thread.currentThread().getName());
            return Codec.utf8().encode(value);
        }

        @Override
        public String decode(byte[] bytes, String contentType) {
            decoders.add(Thread.currentThread().getName());
            return Codec.utf8().decode(bytes, contentType);
        }

        @Override
        public String contentType() {
            return "text/plain";
        }
    }

    private final Tracing codec = new Tracing();
    private TestNode node;
    private GrammeClient client;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode(TestNode.Offers.STREAMS, request -> {
            Fields fields = new Fields()
                    .add("Gramme-Request-Id", "q")
                    .add("Gramme-Context", "c")
                    .add("ETag", "\"e\"");
            return new Frame.Response(request.id(), 200, fields, new byte[] {'x'});
        });
        client = builder().build();
    }

    private GrammeClient.Builder builder() {
        return GrammeClient.builder()
                .endpoint(node.address().toString())
                .attemptTimeout(Duration.ofSeconds(10))
                .requestTimeout(Duration.ofSeconds(20));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        node.close();
    }

    private Bucket<String, String> bucket(GrammeClient of) {
        return of.bucket("cart", Codec.utf8(), codec);
    }

    @Test
    void aSynchronousCallRunsAUsersCodeOnTheCallersThread() {
        String here = Thread.currentThread().getName();
        Set<String> changers = ConcurrentHashMap.newKeySet();
        bucket(client).update("a", () -> "", value -> {
            changers.add(Thread.currentThread().getName());
            return value + "y";
        });
        assertThat(changers).containsExactly(here);
        assertThat(codec.encoders).containsExactly(here);
        assertThat(codec.decoders).containsExactly(here);
    }

    @Test
    void anInterruptIsKeptForTheCaller() {
        Thread.currentThread().interrupt();
        assertThat(bucket(client).get("a")).isPresent();
        assertThat(Thread.interrupted()).isTrue();
    }

    @Test
    void callbacksMayCallTheClientAndWaitForEachOthersRequests() throws Exception {
        Bucket<String, String> bucket = bucket(client);
        List<CompletableFuture<String>> chained = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String key = "k" + i;
            chained.add(bucket.async()
                    .get(key)
                    .thenApply(found -> bucket.get(key).orElseThrow().value()
                            + bucket.async().get(key).join().orElseThrow().value()));
        }
        for (CompletableFuture<String> each : chained) {
            assertThat(each.get(20, TimeUnit.SECONDS)).isEqualTo("xx");
        }
    }

    @Test
    void aCallbackThatBlocksHoldsUpNobodyElse() throws Exception {
        CountDownLatch end = new CountDownLatch(1);
        Bucket<String, String> bucket = bucket(client);
        CompletableFuture<Boolean> stuck = bucket.async().get("a").thenApply(found -> {
            try {
                return end.await(30, TimeUnit.SECONDS);
            } catch (InterruptedException stopped) {
                return false;
            }
        });
        assertThat(bucket.get("b")).isPresent();
        assertThat(bucket.async().get("c").get(10, TimeUnit.SECONDS)).isPresent();
        end.countDown();
        assertThat(stuck.get(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void callbacksRunOnTheGivenExecutorAndAreNotLostWhenItIsShutDown() throws Exception {
        ExecutorService mine = Executors.newSingleThreadExecutor(task -> new Thread(task, "mine"));
        try (GrammeClient other = builder().executor(mine).build()) {
            AsyncBucket<String, String> bucket = bucket(other).async();
            assertThat(bucket.get("a").get(10, TimeUnit.SECONDS)).isPresent();
            CompletableFuture<String> told = new CompletableFuture<>();
            try (Watch watch = bucket.watch(
                    "a", now -> told.complete(Thread.currentThread().getName()))) {
                assertThat(told.get(10, TimeUnit.SECONDS)).as("%s", watch).isEqualTo("mine");
            }
            assertThat(codec.decoders).containsExactly("mine");
            mine.shutdownNow();
            assertThat(bucket.get("b").get(10, TimeUnit.SECONDS)).isPresent();
        }
    }

    @Test
    void whoWaitsWhenTheClientIsClosedIsToldAtOnce() throws Exception {
        Bucket<String, String> bucket = bucket(client);
        int callers = 64;
        CountDownLatch busy = new CountDownLatch(callers);
        List<CompletableFuture<String>> ends = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            CompletableFuture<String> end = new CompletableFuture<>();
            ends.add(end);
            Thread caller = new Thread(() -> {
                try {
                    for (int n = 0; ; n++) {
                        bucket.update("k" + n, () -> "", value -> value);
                        busy.countDown();
                    }
                } catch (GrammeException | IllegalStateException closed) {
                    end.complete(closed.getMessage());
                }
            });
            caller.setDaemon(true);
            caller.start();
        }
        assertThat(busy.await(30, TimeUnit.SECONDS)).isTrue();
        long begun = System.nanoTime();
        client.close();
        for (CompletableFuture<String> end : ends) {
            assertThat(end.get(5, TimeUnit.SECONDS)).contains("closed");
        }
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(Duration.ofSeconds(5));
    }
}
