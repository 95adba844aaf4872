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
public final class OwnerSelector {
    private static final long BACKOFF_NANOS = 1_000_000_000L;

    private final Map<URI, NodeLoad> loads = new ConcurrentHashMap<>();
    private final Map<URI, Long> failedAtNanos = new ConcurrentHashMap<>();
    private final String bucket;
    private volatile Owners owners = new Owners(new Partitions(1), List.of());

    private record Owners(Partitions partitions, List<List<URI>> replicaSets) {}

    public OwnerSelector(String bucket) {
        this.bucket = bucket;
    }

    /** Adopts the replica sets of a ring document. */
    public void updateRing(JsonNode ring) {
        Map<Integer, URI> members = new TreeMap<>();
        ring.path("members")
                .forEach(member -> members.put(
                        member.path("index").asInt(),
                        URI.create("http://" + member.path("data").asText())));
        List<List<URI>> replicaSets = new ArrayList<>();
        for (JsonNode replicaSet : ring.path("rows")) {
            List<URI> addresses = new ArrayList<>();
            replicaSet.forEach(owner -> addresses.add(members.get(owner.asInt())));
            replicaSets.add(List.copyOf(addresses));
        }
        owners = new Owners(new Partitions(replicaSets.size()), replicaSets);
    }

    /** Chooses the node for an attempt, which the caller must end with {@link #onSuccess} or {@link #release}. */
    public URI select(int key) {
        Owners current = owners;
        Key ringKey = Key.of(bucket, WriteTracker.keyName(key));
        List<URI> replicaSet = current.replicaSets.get(current.partitions.of(ringKey.hash()));
        long nowNanos = System.nanoTime();
        List<URI> up = replicaSet.stream().filter(node -> isUp(node, nowNanos)).toList();
        ThreadLocalRandom random = ThreadLocalRandom.current();
        List<URI> candidates = up.isEmpty() ? replicaSet : up;
        URI node = Objects.requireNonNull(
                NodeLoad.lighter(candidates, this::load, random.nextDouble(), random.nextDouble(), nowNanos));
        load(node).onSend();
        return node;
    }

    private boolean isUp(URI node, long nowNanos) {
        Long failedNanos = failedAtNanos.get(node);
        return failedNanos == null || nowNanos - failedNanos > BACKOFF_NANOS;
    }

    private NodeLoad load(URI node) {
        return loads.computeIfAbsent(node, absent -> new NodeLoad());
    }

    /** Records a successful attempt. */
    public void onSuccess(URI node, long elapsedNanos) {
        load(node).onAnswer(elapsedNanos, System.nanoTime());
    }

    /** Records an attempt that was rejected or got no response. */
    public void release(URI node) {
        load(node).onEnd();
    }

    public void markFailed(URI node) {
        failedAtNanos.put(node, System.nanoTime());
    }
}
