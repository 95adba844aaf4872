package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.api.http.Response;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.Message;
import io.gramme.node.cluster.transport.RelayMessage;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.cluster.transport.Shards;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.replication.coordinator.write.Gateway;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RecordCodec;
import io.gramme.node.store.causality.StoredRecord;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A {@link RegionFixture} with strong keys enabled, and short forms of requests for the strong key {@code b/k}. */
public final class StrongRegionFixture {
    public static final Duration ROUND_TRIP = Duration.ofMillis(200);
    public static final String PATH = "/v1/strong/b/k";
    static final Key KEY = Key.of("b", "k").strong();

    public final RegionFixture regionFixture;

    /** @param settings names and values, alternating */
    public StrongRegionFixture(String layout, String... settings) {
        this(1, layout, settings);
    }

    public StrongRegionFixture(long seed, String layout, String... settings) {
        Map<String, String> flags = new TreeMap<>();
        for (int i = 0; i < settings.length; i += 2) {
            flags.put(settings[i], settings[i + 1]);
        }
        regionFixture = RegionFixture.bootstrap(seed, layout, ROUND_TRIP, flags);
        regionFixture.cluster.enableStrongKeys();
        regionFixture.run(Duration.ofSeconds(3));
    }

    public Response send(int node, String method, String target, String body) {
        return regionFixture.http.data(node).send(method, target, body);
    }

    public Response get(int node) {
        return send(node, "GET", PATH, "");
    }

    /** Writes the key and returns its version. */
    public long put(int node, String value) {
        Response response = send(node, "PUT", PATH, value);
        assertThat(response.status()).as("%s", response).isEqualTo(204);
        return Long.parseLong(response.header("Gramme-Version"));
    }

    /** Repeats a read until the key is available, and returns the first such response. */
    public Response readWhenAvailable(int node) {
        return regionFixture.http.await("the key is served", () -> get(node), response -> response.status() < 500);
    }

    public Duration measure(Runnable step) {
        long startNanos = regionFixture.cluster.loop.nowNanos();
        step.run();
        return Duration.ofNanos(regionFixture.cluster.loop.nowNanos() - startNanos);
    }

    public int partition() {
        return regionFixture.ring(0).partition(KEY);
    }

    private int shard(int node) {
        return new Shards(regionFixture.node(node).shards.all().size()).of(partition());
    }

    @Nullable
    public StoredRecord storedRecord(int node) {
        RecordStore records = Objects.requireNonNull(regionFixture.node(node).records(shard(node)));
        return records.lookup(KeySpace.LIVE, KEY) instanceof RecordStore.Present present ? present.stored() : null;
    }

    /** The value in a node's record, or an empty string. */
    public String storedValue(int node) {
        StoredRecord stored = storedRecord(node);
        return stored == null
                ? ""
                : new String(stored.record().siblings().get(0).content().value().toByteArray(), StandardCharsets.UTF_8);
    }

    /** Hands a record to a node as a relay or a push round does. */
    public void deliver(int node, KeyRecord record) {
        NodeShard shard = regionFixture.node(node).shards.get(shard(node));
        Gateway.Incoming incoming =
                new Gateway.Incoming(KEY, RecordCodec.encode(record), ReplicaMessage.WriteKind.FOREGROUND);
        shard.loop().loop().execute(() -> shard.coordinator().gateway().store(incoming, 1_000, result -> {}));
    }

    public boolean isVoting(int node) {
        return regionFixture.node(node).shards.get(shard(node)).strong().canVote(partition());
    }

    public int regionId(String name) {
        return regionFixture.ring(0).regions().byName(name).orElseThrow().id();
    }

    public void killRegion(String region) {
        IntStream.of(regionFixture.nodesIn(region)).forEach(regionFixture.nodes::kill);
    }

    /**
     * Stops the relays, push rounds and anti-entropy of these nodes, by replacing their requests with harmless ones.
     */
    public void blockReplication(IntPredicate senders) {
        regionFixture.nodes.intercept((node, message) -> senders.test(node) && isReplicationRequest(message)
                ? new StrongMessage.TakeoverRequest(Epoch.FIRST)
                : message);
    }

    private static boolean isReplicationRequest(Message message) {
        return message instanceof Request
                && (message instanceof AntiEntropyMessage
                        || message instanceof RelayMessage
                        || message instanceof RoundMessage);
    }

    /** Runs {@code gramme cluster recover} with this request body. */
    public void recover(int node, String body) {
        Response response = regionFixture.http.admin(node).send("POST", "/v1/admin/recover", body);
        assertThat(response.status()).as("%s", response).isEqualTo(200);
    }

    public String health(int node) {
        return regionFixture.http.admin(node).get("/health/cluster").text();
    }

    /** The alarms of all running nodes about strong keys that may have lost writes. */
    public List<String> lossAlarms() {
        return regionFixture.cluster.alive().stream()
                .flatMap(process -> process.alarms().stream())
                .filter(text -> text.contains("strong keys of partitions"))
                .toList();
    }
}
