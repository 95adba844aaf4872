package io.gramme.chaos.system.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.client.transport.NodeLoad;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Routes each request like the SDK, to the less loaded of two owners of its key. The ring is refreshed once per second.
 * A node that did not respond is skipped for one second. Thread-safe.
 */
public final class Targets {
    private static final long BACKOFF_NANOS = 1_000_000_000L;

    private final Map<URI, NodeLoad> loads = new ConcurrentHashMap<>();
    private final Map<URI, Long> failedAt = new ConcurrentHashMap<>();
    private final String bucket;
    private volatile Owners owners = new Owners(new Partitions(1), List.of());

    private record Owners(Partitions partitions, List<List<URI>> rows) {}

    public Targets(String bucket) {
        this.bucket = bucket;
    }

    /** Adopts the replica sets of a ring document. */
    public void follow(JsonNode ring) {
        Map<Integer, URI> members = new TreeMap<>();
        ring.path("members")
                .forEach(member -> members.put(
                        member.path("index").asInt(),
                        URI.create("http://" + member.path("data").asText())));
        List<List<URI>> rows = new ArrayList<>();
        for (JsonNode row : ring.path("rows")) {
            List<URI> of = new ArrayList<>();
            row.forEach(owner -> of.add(members.get(owner.asInt())));
            rows.add(List.copyOf(of));
        }
        owners = new Owners(new Partitions(rows.size()), rows);
    }

    /** Chooses the node for an attempt, which the caller must end with {@link #done} or {@link #release}. */
    public URI next(int key) {
        Owners now = owners;
        Key named = Key.of(bucket, KnownWrites.name(key));
        List<URI> all = now.rows.get(now.partitions.of(named.hash()));
        long nanos = System.nanoTime();
        List<URI> up = all.stream().filter(node -> isUp(node, nanos)).toList();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        List<URI> fit = up.isEmpty() ? all : up;
        URI node = Objects.requireNonNull(
                NodeLoad.lighter(fit, this::load, random.nextDouble(), random.nextDouble(), nanos));
        load(node).onSend();
        return node;
    }

    private boolean isUp(URI node, long nanos) {
        Long failed = failedAt.get(node);
        return failed == null || nanos - failed > BACKOFF_NANOS;
    }

    private NodeLoad load(URI node) {
        return loads.computeIfAbsent(node, one -> new NodeLoad());
    }

    /** Records a successful attempt. */
    public void done(URI node, long elapsedNanos) {
        load(node).onAnswer(elapsedNanos, System.nanoTime());
    }

    /** Records an attempt that was rejected or got no response. */
    public void release(URI node) {
        load(node).onEnd();
    }

    public void failed(URI node) {
        failedAt.put(node, System.nanoTime());
    }
}
