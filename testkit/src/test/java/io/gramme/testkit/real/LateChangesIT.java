package io.gramme.testkit.real;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.transport.RawAnswer;
import io.gramme.client.transport.RawRequest;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Responses;
import io.gramme.testkit.load.Threads;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** A change that waits in a paused node for longer than its timeout has no effect, although its connection is open. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LateChangesIT {
    /** The default of {@code timeouts.request}, and a second. */
    private static final long PAUSE_MILLIS = 3_000;

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Predicate<String> IS_LATE_REFUSAL = response -> response.startsWith("504 ")
            && response.contains("/quorum-timeout\"")
            && response.contains("\"outcome\":\"none\"");

    private RealCluster cluster;
    private RealNode paused;
    private RealNode healthy;

    @BeforeAll
    void start() {
        cluster = RealCluster.start(3);
        paused = cluster.node(1);
        healthy = cluster.node(2);
        change(request("PUT", "/v1/buckets/lww", "{\"siblings\":\"lww\"}"));
    }

    @BeforeEach
    void heal() {
        cluster.heal();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    void conditionalPutsForwardedToAPausedOwnerDoNotReplaceLaterOnes() {
        List<String> paths = List.of(pathOwnedByPausedNode("plain"), pathOwnedByPausedNode("lww"));
        paths.forEach(path -> change(request("PUT", path + "?w=3", "v0")));

        paused.pause();
        // More puts than a key remembers request ids.
        for (int i = 1; i <= 20; i++) {
            Map<String, String> headers = Map.of("If-Match", "*", "Idempotency-Key", "put-" + i);
            byte[] value = ("v" + i).getBytes(UTF_8);
            paths.forEach(path -> change(new RawRequest("PUT", path, headers, value)));
        }
        resumeAfterTimeout();

        for (String path : paths) {
            assertThat(KvClient.values(read(paused.data(), path + "?r=3")))
                    .as(path)
                    .containsOnly("v20");
        }
    }

    private String pathOwnedByPausedNode(String bucket) {
        return IntStream.range(0, 1_000)
                .filter(key -> cluster.owners(bucket, "k" + key).get(0).equals(paused))
                .mapToObj(key -> "/v1/kv/" + bucket + "/k" + key)
                .findFirst()
                .orElseThrow();
    }

    @Test
    void anInterruptedBatchDoesNotContinueAfterItsTimeout() throws IOException {
        List<String> keys = IntStream.range(0, 20).mapToObj(i -> "batched" + i).toList();
        // The first operation waits for the third node, and the second, on the same key, holds back the rest.
        String gate = "{\"op\":\"put\",\"bucket\":\"lww\",\"key\":\"gate\",\"text\":\"x\",\"w\":3}";
        String puts = keys.stream()
                .map(key -> "{\"op\":\"put\",\"bucket\":\"lww\",\"key\":\"" + key + "\",\"text\":\"old\"}")
                .collect(Collectors.joining(","));
        RawRequest batch = request("POST", "/v1/batch", "[" + gate + "," + gate + "," + puts + "]");
        cluster.node(3).pause();
        QueuedRequest interrupted = startBatch(batch, "/v1/kv/lww/gate");

        paused.pause();
        cluster.node(3).resume();
        keys.forEach(key -> change(request("PUT", "/v1/kv/lww/" + key, "new")));
        resumeAfterTimeout();

        assertThat(interrupted.response()).isNotEmpty();
        for (String key : keys) {
            assertThat(KvClient.values(read(paused.data(), "/v1/kv/lww/" + key + "?r=3")))
                    .as(key)
                    .containsExactly("new");
        }
    }

    /** Returns once the first operation is stored. Repeats a batch that the node refuses before that. */
    private QueuedRequest startBatch(RawRequest batch, String firstPath) throws IOException {
        long endNanos = System.nanoTime() + TIMEOUT.toNanos();
        QueuedRequest sent = QueuedRequest.send(paused.data(), batch);
        while (read(paused.data(), firstPath + "?r=1").status() != 200) {
            assertThat(System.nanoTime() - endNanos)
                    .as("the batch never started")
                    .isNegative();
            if (sent.hasResponse()) {
                sent.socket().close();
                sent = QueuedRequest.send(paused.data(), batch);
            }
        }
        return sent;
    }

    @Test
    void aLateClearDoesNotDeleteLaterItems() throws IOException {
        RawRequest clear = request("POST", "/v1/clear/carts/ann", "");
        change(request("PUT", "/v1/items/carts/ann/old", "x"));

        paused.pause();
        QueuedRequest late = QueuedRequest.send(paused.data(), clear);
        change(clear);
        change(request("PUT", "/v1/items/carts/ann/new", "x"));
        resumeAfterTimeout();

        String response = late.response();
        assertThat(KvClient.values(read(paused.data(), "/v1/items/carts/ann/new?r=3")))
                .containsOnly("x");
        assertThat(response).matches(IS_LATE_REFUSAL);
    }

    @Test
    void lateChangesOfSettingsAndIndexesDoNotOverrideLaterOnes() throws IOException {
        RawRequest setTtl = request("PATCH", "/v1/buckets/sessions", "{\"ttl\":\"7m\"}");
        RawRequest create = request("PUT", "/v1/indexes/people/by-town", "{\"fields\":[\"/town\"]}");
        RawRequest drop = request("DELETE", create.target(), "");
        change(create);

        paused.pause();
        List<QueuedRequest> late =
                List.of(QueuedRequest.send(paused.data(), setTtl), QueuedRequest.send(paused.data(), drop));
        change(request("PATCH", setTtl.target(), "{\"ttl\":\"9h\"}"));
        retry(healthy.data(), drop, response -> response.status() == 200 || response.status() == 404);
        change(create);
        resumeAfterTimeout();

        assertThat(List.of(late.get(0).response(), late.get(1).response())).allMatch(IS_LATE_REFUSAL);
        for (RealNode node : cluster.nodes()) {
            retry(
                    node.data(),
                    request("GET", setTtl.target(), ""),
                    response -> Responses.text(response).contains("\"32400000ms\""));
            retry(node.data(), request("GET", create.target(), ""), response -> response.status() == 200);
        }
    }

    @Test
    void anAdminChangeForwardedToAPausedNodeHasNoEffect() throws IOException {
        long before = throttle();

        paused.pause();
        QueuedRequest late = QueuedRequest.send(
                healthy.admin(), request("PUT", "/v1/admin/throttle?node=" + paused.name(), "{\"rate\":\"7MiB/s\"}"));
        resumeAfterTimeout();

        String response = late.response();
        assertThat(throttle()).isEqualTo(before);
        // The outcome is unknown if the forwarder gives up first.
        assertThat(response).startsWith("504 ");
    }

    private long throttle() {
        return Responses.json(read(paused.admin(), "/v1/admin/throttle"))
                .required("limitBytesPerSecond")
                .asLong();
    }

    /** Runs last, because a failure may leave the node drained. */
    @Test
    @Order(Integer.MAX_VALUE)
    void everyDocumentedChangeIsRefusedAfterItsTimeout() throws IOException {
        List<DocumentedChange> changes = DocumentedChange.all(cluster);
        assertThat(changes).extracting(DocumentedChange::isAdmin).contains(true, false);
        // Lets the examples of patches, clears and deletes have an effect.
        change(request("PUT", "/v1/buckets/posts", "{\"siblings\":\"merge\"}"));
        change(request("PUT", "/v1/items/chat/room7/0?w=3", "x"));
        changes.stream()
                .filter(each -> each.name().matches("DELETE /v1/(kv|items|strong|buckets)/.*"))
                .forEach(each -> change(request("PUT", each.path(), "{}")));
        Map<String, String> before = visibleState(changes);
        assertThat(before.values()).noneMatch(response -> response.startsWith("400 "));

        paused.pause();
        Map<String, QueuedRequest> queued = new TreeMap<>();
        for (DocumentedChange each : changes) {
            queued.put(
                    each.name(), QueuedRequest.send(each.isAdmin() ? paused.admin() : paused.data(), each.request()));
        }
        Threads.sleep(PAUSE_MILLIS);
        paused.resume();

        List<String> notRefused = new ArrayList<>();
        for (Map.Entry<String, QueuedRequest> each : queued.entrySet()) {
            String response = each.getValue().response();
            if (!IS_LATE_REFUSAL.test(response)) {
                notRefused.add(each.getKey() + ": " + response);
            }
        }
        assertThat(notRefused).as("of %d changes", changes.size()).isEmpty();
        awaitAcceptsChanges();
        assertThat(visibleState(changes)).containsExactlyEntriesOf(before);
    }

    /** Returns the content of the buckets that the changes name, and the state that administrators can change. */
    private Map<String, String> visibleState(List<DocumentedChange> changes) {
        Map<String, String> state = new TreeMap<>();
        List<String> paths = new ArrayList<>(List.of("/v1/buckets"));
        changes.stream()
                .filter(each -> each.name().contains("{bucket}"))
                .map(each -> each.path().split("/", -1)[3])
                .distinct()
                .forEach(bucket -> {
                    paths.add("/v1/indexes/" + bucket);
                    // With the default timeout, a busy node may return only a part.
                    List.of("kv", "count", "strong", "locks")
                            .forEach(kind -> paths.add("/v1/" + kind + "/" + bucket + "?timeout=30s"));
                });
        paths.forEach(path -> state.put(path, Responses.describe(read(paused.data(), path))));
        for (String name : List.of("plan", "tokens", "backup", "snapshot")) {
            state.put(name, Responses.describe(read(paused.admin(), "/v1/admin/" + name)));
        }
        // These fields differ between two reads of the same state.
        state.replaceAll((name, text) -> text.replaceAll("\"(time|requestId|bytes)\":[^,}]*", ""));
        state.put("throttle", Long.toString(throttle()));
        return state;
    }

    private void resumeAfterTimeout() {
        Threads.sleep(PAUSE_MILLIS);
        paused.resume();
        awaitAcceptsChanges();
    }

    /** Waits until the node has worked off its queues: it coordinates a change, and receives a forwarded one. */
    private void awaitAcceptsChanges() {
        cluster.awaitReady();
        String path = pathOwnedByPausedNode("barrier");
        retry(paused.data(), request("DELETE", path + "?force=true&w=3", ""), response -> response.status() == 204);
        retry(
                healthy.data(),
                new RawRequest("PUT", path + "?w=3", Map.of("If-None-Match", "*"), new byte[1]),
                response -> response.status() == 204 || response.status() == 412);
    }

    private static RawRequest request(String method, String target, String body) {
        return new RawRequest(method, target, Map.of("Content-Type", "application/json"), body.getBytes(UTF_8));
    }

    private void change(RawRequest request) {
        retry(healthy.data(), request, response -> response.status() < 300);
    }

    private RawAnswer read(URI address, String target) {
        return retry(address, RawRequest.of("GET", target, Map.of()), response -> response.status() < 500);
    }

    /** Any request can time out on a busy machine, and a node refuses changes for a moment after a pause. */
    private RawAnswer retry(URI address, RawRequest request, Predicate<RawAnswer> isExpected) {
        AtomicReference<RawAnswer> last = new AtomicReference<>();
        Await.until(request.method() + " " + request.target() + " has another response", TIMEOUT, () -> {
            last.set(cluster.client().exchange(address, request, TIMEOUT).join());
            return isExpected.test(last.get()) ? "" : Responses.describe(last.get());
        });
        return last.get();
    }
}
