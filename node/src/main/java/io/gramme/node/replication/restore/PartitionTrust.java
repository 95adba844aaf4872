package io.gramme.node.replication.restore;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks a shard's untrusted partitions. A partition of a restored disk serves no reads, and a partition that may have
 * lost keys to damage returns no not-found, until it has completed one exchange with each other owner.
 *
 * <p>An exchange between two untrusted copies counts like any other, so a cluster that was restored as a whole recovers
 * by itself. Exchanges with former owners are not awaited. Confined to the shard's event loop; the caller persists
 * every change.
 */
public final class PartitionTrust {
    private final Map<Integer, UntrustedPartition> untrusted = new TreeMap<>();
    private Runnable onChange = () -> {};

    /** The trust level of a partition. */
    public enum Level {
        /** Fully trusted. */
        FULL,
        /** Records are served, but a not-found does not count towards R. */
        NO_ABSENCE,
        /** Nothing is served. */
        NOTHING
    }

    private record UntrustedPartition(Level level, TreeSet<Integer> exchangedPeers) {}

    /** Sets the listener that runs on this event loop after each change. Call once. */
    public void onChange(Runnable listener) {
        onChange = listener;
    }

    /** Returns a partition's trust level. Cheap, because every read calls it. */
    public Level level(int partition) {
        if (untrusted.isEmpty()) {
            return Level.FULL;
        }
        UntrustedPartition entry = untrusted.get(partition);
        return entry == null ? Level.FULL : entry.level;
    }

    /** Returns the partitions that are not fully trusted, ascending. */
    public List<Integer> untrusted() {
        return List.copyOf(untrusted.keySet());
    }

    /** Marks partitions as untrusted and discards their completed exchanges. A stricter existing level is kept. */
    public void markUntrusted(int[] partitions, Level level) {
        for (int partition : partitions) {
            Level before = level(partition);
            untrusted.put(
                    partition, new UntrustedPartition(level.compareTo(before) > 0 ? level : before, new TreeSet<>()));
        }
        onChange.run();
    }

    /** Whether a partition is untrusted and has not completed an exchange with this peer. */
    boolean lacksExchange(int partition, int peer) {
        UntrustedPartition entry = untrusted.get(partition);
        return entry != null && !entry.exchangedPeers.contains(peer);
    }

    /**
     * Records a complete exchange with another owner.
     *
     * @param others the other owners in the current ring
     */
    public void onExchangeComplete(int partition, int peer, int[] others) {
        UntrustedPartition entry = untrusted.get(partition);
        if (entry != null && entry.exchangedPeers.add(peer)) {
            trustIfComplete(partition, others);
            onChange.run();
        }
    }

    /** Handles a ring change, after which exchanges with former owners are no longer awaited. */
    public void onOwnersChanged(int partition, int[] others) {
        if (untrusted.containsKey(partition) && trustIfComplete(partition, others)) {
            onChange.run();
        }
    }

    private boolean trustIfComplete(int partition, int[] others) {
        UntrustedPartition entry = untrusted.get(partition);
        if (entry == null) {
            return false;
        }
        List<Integer> owners = new ArrayList<>();
        for (int other : others) {
            owners.add(other);
        }
        entry.exchangedPeers.retainAll(owners);
        if (!entry.exchangedPeers.containsAll(owners)) {
            return false;
        }
        untrusted.remove(partition);
        return true;
    }

    /** Encodes each untrusted partition: its number, its level, and the count and peers of its completed exchanges. */
    public byte[] encode() {
        ByteBuffer bytes = ByteBuffer.allocate(untrusted.values().stream()
                .mapToInt(entry -> 4 + 2 * entry.exchangedPeers.size())
                .sum());
        untrusted.forEach((partition, state) -> {
            bytes.putShort(partition.shortValue());
            bytes.put((byte) (state.level == Level.NOTHING ? 2 : 1));
            bytes.put((byte) state.exchangedPeers.size());
            state.exchangedPeers.forEach(peer -> bytes.putShort(peer.shortValue()));
        });
        return bytes.array();
    }

    /**
     * Loads the encoded entries that belong to this shard.
     *
     * @param shardPartitions this shard's partitions, ascending
     * @throws IllegalArgumentException if the bytes were not produced by {@link #encode}
     */
    public void decode(byte[] encoded, int[] shardPartitions) {
        ByteBuffer bytes = ByteBuffer.wrap(encoded);
        List<Integer> owned = new ArrayList<>();
        for (int partition : shardPartitions) {
            owned.add(partition);
        }
        try {
            while (bytes.hasRemaining()) {
                int partition = bytes.getShort();
                Level level = bytes.get() == 2 ? Level.NOTHING : Level.NO_ABSENCE;
                TreeSet<Integer> exchangedPeers = new TreeSet<>();
                for (int remaining = bytes.get(); remaining > 0; remaining--) {
                    exchangedPeers.add((int) bytes.getShort());
                }
                if (owned.contains(partition)) {
                    untrusted.put(partition, new UntrustedPartition(level, exchangedPeers));
                }
            }
        } catch (java.nio.BufferUnderflowException e) {
            throw new IllegalArgumentException(
                    "the list of untrusted partitions is truncated at " + encoded.length + " bytes", e);
        }
    }
}
