package io.gramme.node.cluster.metadata;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.membership.ClusterEvents;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * This node's copy of a replicated metadata map. It applies edits, merges peers' copies, and makes an edit durable
 * before confirming it. {@link MetadataReplicator} replicates it. Confined to the control loop.
 */
public final class MetadataMap<K, V> {
    private final Ports ports;
    private final Rules<K, V> rules;
    private SortedMap<K, V> entries = Collections.emptySortedMap();
    private Runnable onEdit = () -> {};
    private Broadcaster broadcaster = onReplicated -> onReplicated.accept(ReplicationResult.ALL);
    private long lastTimestamp;
    private boolean initialized;
    /** The writes and tasks in the cell's queue. */
    private int backlog;
    /** Whether the entries include a merge for which the backlog had no room. */
    private boolean hasUnqueuedMerge;

    /**
     * The dependencies.
     *
     * @param cell persists the map
     * @param loops the shards' event loops; the first is the control loop
     */
    public record Ports(Clock clock, CellWriter cell, ClusterEvents events, List<SerialExecutor> loops) {}

    /** Defines how one kind of map is encoded, merged and published. */
    public interface Rules<K, V> {
        /** The name in messages, such as "bucket settings". */
        String name();

        byte[] encode(SortedMap<K, V> entries);

        /** Throws {@link IllegalArgumentException} if the bytes are malformed. */
        SortedMap<K, V> decode(byte[] bytes);

        /** Merges two copies. Must be commutative and idempotent. */
        SortedMap<K, V> merge(SortedMap<K, V> local, SortedMap<K, V> remote);

        /** The newest timestamp in an entry, or 0 if it has none. */
        long timestampOf(V entry);

        /** Publishes the map to the shards, using {@link SerialExecutor#execute} on each shard's event loop. */
        void publish(SortedMap<K, V> entries);

        /** Whether the shards apply an edit before it is durable, so that a full disk cannot delay it. */
        default boolean isPublishedImmediately() {
            return false;
        }

        /**
         * How many writes and tasks may wait for a full disk. Beyond that, edits are refused, and merges are written
         * together later. A map that changes continuously needs this bound.
         */
        default int maxBacklog() {
            return Integer.MAX_VALUE;
        }
    }

    /**
     * The replication result of an edit.
     *
     * @param diskFull this node's disk is full; the edit is not in effect anywhere until space is available
     * @param late the edit was not made, because its deadline had passed
     * @param pending names of the nodes that have not acknowledged the edit: dead, unreachable or slow
     * @param unsupported names of the nodes whose release does not support this map
     * @param majorityMerged the copies of a majority of the ring members have been merged, so this node has every entry
     *     that a majority ever had
     */
    public record ReplicationResult(
            boolean diskFull, boolean late, List<String> pending, List<String> unsupported, boolean majorityMerged) {
        static final ReplicationResult ALL = new ReplicationResult(false, false, List.of(), List.of(), true);
        static final ReplicationResult DISK_FULL = new ReplicationResult(true, false, List.of(), List.of(), false);
        static final ReplicationResult LATE = new ReplicationResult(false, true, List.of(), List.of(), false);

        public ReplicationResult {
            pending = List.copyOf(pending);
            unsupported = List.copyOf(unsupported);
        }
    }

    /** Sends the local copy to all other nodes. */
    interface Broadcaster {
        /** @param onReplicated called on the control loop within a bounded time */
        void broadcast(Consumer<ReplicationResult> onReplicated);
    }

    /** @param stored the cell's contents at startup */
    public MetadataMap(Ports ports, Rules<K, V> rules, Optional<byte[]> stored) {
        this.ports = ports;
        this.rules = rules;
        stored.ifPresent(this::restore);
    }

    private void restore(byte[] bytes) {
        try {
            entries = rules.decode(bytes);
            lastTimestamp = newestTimestamp();
            initialized = true;
        } catch (IllegalArgumentException e) {
            ports.events()
                    .reportAlarm("the " + rules.name() + " on disk are unreadable and will be fetched from peers: "
                            + e.getMessage());
        }
    }

    /** The current entries. The caller must not modify them. */
    public SortedMap<K, V> entries() {
        return entries;
    }

    String name() {
        return rules.name();
    }

    /** Sets the listener that runs on the control loop after the map has changed. */
    void onEdit(Runnable listener) {
        onEdit = listener;
    }

    /** Sets the replication mechanism. Without one, edits stay local. */
    void setBroadcaster(Broadcaster newBroadcaster) {
        broadcaster = newBroadcaster;
    }

    /** Runs a task on the control loop once the current entries are durable and every shard has applied them. */
    public void whenApplied(Runnable task) {
        ports.cell().afterWrites(inBacklog(() -> runAfterShards(0, task)));
    }

    /** Whether callers must not add tasks with {@link #whenApplied}. */
    boolean isBacklogFull() {
        return backlog >= rules.maxBacklog();
    }

    private Runnable inBacklog(Runnable task) {
        backlog++;
        return () -> {
            backlog--;
            if (hasUnqueuedMerge) {
                install(entries, () -> {});
            }
            task.run();
        };
    }

    private void runAfterShards(int shard, Runnable task) {
        if (shard == ports.loops().size()) {
            ports.loops().get(0).execute(task);
        } else {
            ports.loops().get(shard).execute(() -> runAfterShards(shard + 1, task));
        }
    }

    /** Encodes the whole map for a peer. */
    byte[] encoded() {
        return rules.encode(entries);
    }

    /** The newest timestamp of any entry, or 0 if there is none. */
    long newestTimestamp() {
        return entries.values().stream().mapToLong(rules::timestampOf).max().orElse(0);
    }

    /** Whether this disk has ever held the cluster's map, even an empty one, by merging with a peer's copy. */
    public boolean isInitialized() {
        return initialized;
    }

    /** Declares the local copy complete, even if empty: this node is an initial member, or no peer has the map. */
    void markInitialized() {
        if (!initialized) {
            initialized = true;
            install(entries, () -> {});
        }
    }

    /** An 8-byte digest for comparing copies. */
    byte[] digest() {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(encoded());
            return ByteBuffer.allocate(Long.BYTES).put(hash, 0, Long.BYTES).array();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("SHA-256 is not available", e);
        }
    }

    /**
     * Merges another node's copy.
     *
     * @throws IllegalArgumentException if the bytes are malformed; the map is then unchanged
     */
    void merge(byte[] encoded) {
        SortedMap<K, V> merged = rules.merge(entries, rules.decode(encoded));
        if (!merged.equals(entries) || !initialized) {
            initialized = true;
            install(merged, () -> {});
            lastTimestamp = Math.max(lastTimestamp, newestTimestamp());
        }
    }

    /** Returns a mutable copy to modify and pass to {@link #edit}. */
    public SortedMap<K, V> copy() {
        return new TreeMap<>(entries);
    }

    /** Exchanges the map with all nodes, which merges their copies into this one. The result is that of {@link #edit}. */
    public void exchange(Consumer<ReplicationResult> onReplicated) {
        edit(entries, Deadline.NONE, onReplicated);
    }

    /**
     * Replaces the map and replicates it, unless the deadline has passed.
     *
     * @param onReplicated called once: when all live nodes have the map, when the wait times out, or if the edit is late
     *     or the local disk is full
     */
    public void edit(SortedMap<K, V> next, Deadline deadline, Consumer<ReplicationResult> onReplicated) {
        if (deadline.hasPassed()) {
            onReplicated.accept(ReplicationResult.LATE);
            return;
        } else if (isBacklogFull()) {
            onReplicated.accept(ReplicationResult.DISK_FULL);
            return;
        }
        AtomicBoolean responded = new AtomicBoolean();
        Consumer<ReplicationResult> respond = result -> {
            if (!responded.getAndSet(true)) {
                onReplicated.accept(result);
            }
        };
        Runnable replicate = () -> whenApplied(() -> broadcaster.broadcast(respond));
        if (next.equals(entries)) {
            replicate.run();
        } else {
            install(next, replicate);
        }
        ports.cell().ifWaitingForSpace(() -> respond.accept(ReplicationResult.DISK_FULL));
    }

    private void install(SortedMap<K, V> next, Runnable onDurable) {
        entries = next;
        if (rules.isPublishedImmediately()) {
            rules.publish(next);
        }
        hasUnqueuedMerge = isBacklogFull();
        if (!hasUnqueuedMerge) {
            ports.cell().write(encoded(), inBacklog(() -> {
                rules.publish(entries);
                onDurable.run();
                onEdit.run();
            }));
        }
    }

    /** Returns a hybrid logical clock timestamp above all seen so far, with wall milliseconds in its upper 48 bits. */
    public long nextTimestamp() {
        lastTimestamp = Math.max(lastTimestamp + 1, ports.clock().wallMillis() << 16);
        return lastTimestamp;
    }
}
