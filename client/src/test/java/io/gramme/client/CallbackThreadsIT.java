package io.gramme.client;

import static io.gramme.client.transport.WireFixture.WAIT_LIMIT;
import static io.gramme.client.transport.WireFixture.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.TestNode;
import io.gramme.common.stream.Fields;
import io.gramme.common.stream.Frame;
import java.io.IOException;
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

/** Application code never runs on a thread where it could block the client. */
@Timeout(120)
class CallbackThreadsIT {
    /** Records the threads that use it. */
    private static final class Tracing implements Codec<String> {
        final Set<String> encodingThreads = ConcurrentHashMap.newKeySet();
        final Set<String> decodingThreads = ConcurrentHashMap.newKeySet();

        @Override
        public byte[] encode(String value) {
            encodingThreads.add(Thread.currentThread().getName());
            return Codec.utf8().encode(value);
        }

        @Override
        public String decode(byte[] bytes, String contentType) {
            decodingThreads.add(Thread.currentThread().getName());
            return Codec.utf8().decode(bytes, contentType);
        }

        @Override
        public String contentType() {
            return "text/plain";
        }
    }

    private final Tracing codec = new Tracing();
    private final CountDownLatch releaseResponse = new CountDownLatch(1);
    private TestNode node;
    private GrammeClient client;

    @BeforeEach
    void start() throws IOException {
        node = new TestNode(TestNode.UpgradeMode.STREAMS, request -> {
            if (request.target().contains("/held")) {
                await(releaseResponse);
            }
            Fields fields = new Fields()
                    .add("Gramme-Request-Id", "q")
                    .add("Gramme-Context", "c")
                    .add("ETag", "\"e\"");
            return new Frame.Response(request.id(), 200, fields, new byte[] {'x'});
        });
        client = builder().build();
    }

    /** The timeouts exceed the tests' waits, so a request that ends only by timing out fails its test. */
    private GrammeClient.Builder builder() {
        return GrammeClient.builder()
                .endpoint(node.address().toString())
                .attemptTimeout(WAIT_LIMIT.multipliedBy(2))
                .requestTimeout(WAIT_LIMIT.multipliedBy(2));
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        node.close();
    }

    private Bucket<String, String> bucket(GrammeClient grammeClient) {
        return grammeClient.bucket("cart", Codec.utf8(), codec);
    }

    @Test
    void aSynchronousCallRunsAUsersCodeOnTheCallersThread() {
        String callerThread = Thread.currentThread().getName();
        Set<String> updateThreads = ConcurrentHashMap.newKeySet();
        bucket(client).update("a", () -> "", value -> {
            updateThreads.add(Thread.currentThread().getName());
            return value + "y";
        });
        assertThat(updateThreads).containsExactly(callerThread);
        assertThat(codec.encodingThreads).containsExactly(callerThread);
        assertThat(codec.decodingThreads).containsExactly(callerThread);
    }

    @Test
    void preservesTheCallersInterruptFlag() {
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
        for (CompletableFuture<String> future : chained) {
            assertThat(future.get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo("xx");
        }
    }

    @Test
    void aBlockedCallbackDoesNotBlockOtherRequests() throws Exception {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CountDownLatch release = new CountDownLatch(1);
        Bucket<String, String> bucket = bucket(client);
        CompletableFuture<Void> blocked = bucket.async().get("held").thenAccept(found -> {
            entered.complete(null);
            await(release);
        });
        // The node responds only now; a callback on a completed future would run on this thread.
        releaseResponse.countDown();
        try {
            assertThat(entered).succeedsWithin(WAIT_LIMIT);
            assertThat(bucket.get("b")).isPresent();
            assertThat(bucket.async().get("c").get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isPresent();
        } finally {
            release.countDown();
        }
        assertThat(blocked).succeedsWithin(WAIT_LIMIT);
    }

    @Test
    void callbacksRunOnTheGivenExecutorAndAreNotLostWhenItIsShutDown() throws Exception {
        ExecutorService executor = Executors.newSingleThreadExecutor(task -> new Thread(task, "mine"));
        try (GrammeClient other = builder().executor(executor).build()) {
            AsyncBucket<String, String> bucket = bucket(other).async();
            assertThat(bucket.get("a").get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isPresent();
            CompletableFuture<String> listenerThread = new CompletableFuture<>();
            try (Watch watch = bucket.watch(
                    "a",
                    siblings -> listenerThread.complete(Thread.currentThread().getName()))) {
                assertThat(listenerThread.get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .as("%s", watch)
                        .isEqualTo("mine");
            }
            assertThat(codec.decodingThreads).containsExactly("mine");
            executor.shutdownNow();
            assertThat(bucket.get("b").get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .isPresent();
        }
    }

    @Test
    void closingFailsBlockedCallersWithoutWaitingForTheirTimeouts() throws Exception {
        Bucket<String, String> bucket = bucket(client);
        int callers = 64;
        CountDownLatch progress = new CountDownLatch(callers);
        List<CompletableFuture<String>> failureMessages = new ArrayList<>();
        for (int i = 0; i < callers; i++) {
            CompletableFuture<String> message = new CompletableFuture<>();
            failureMessages.add(message);
            Thread caller = new Thread(() -> {
                try {
                    for (int n = 0; ; n++) {
                        bucket.update("k" + n, () -> "", value -> value);
                        progress.countDown();
                    }
                } catch (GrammeException | IllegalStateException e) {
                    message.complete(e.getMessage());
                }
            });
            caller.setDaemon(true);
            caller.start();
        }
        assertThat(progress.await(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        client.close();
        for (CompletableFuture<String> message : failureMessages) {
            assertThat(message.get(WAIT_LIMIT.toSeconds(), TimeUnit.SECONDS)).contains("closed");
        }
    }
}
