package io.gramme.node.cluster.membership;

import io.gramme.ring.Epoch;
import io.gramme.ring.Ring;
import io.gramme.ring.codec.DeltaCodec;
import io.gramme.ring.codec.RingDelta;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recent rings, so that a peer with an older one can be sent a delta. Consecutive rings share their
 * replica sets, so this costs little memory. Encoded deltas are cached until the next ring. Confined to one event loop.
 */
public final class RingDeltas {
    /** A peer that is further behind fetches the whole ring. */
    private static final int MAX_DELTAS = 32;

    private static final byte[] NONE = {};

    private final Deque<Ring> rings = new ArrayDeque<>();
    private final Map<Epoch, byte[]> encoded = new HashMap<>();

    /** Adds a ring if it is newer than all retained ones. */
    public void add(Ring ring) {
        Ring newest = rings.peekLast();
        if (newest != null && !ring.epoch().isAfter(newest.epoch())) {
            return;
        }
        rings.addLast(ring);
        encoded.clear();
        if (rings.size() > MAX_DELTAS) {
            rings.removeFirst();
        }
    }

    /**
     * Returns the encoded delta from that epoch to the newest ring; empty if that ring is no longer retained or no
     * delta can express the change.
     */
    public byte[] since(Epoch epoch) {
        Ring from = find(epoch);
        Ring newest = rings.peekLast();
        if (from == null || newest == null || epoch.equals(newest.epoch()) || !RingDelta.isPossible(from, newest)) {
            return NONE;
        }
        return encoded.computeIfAbsent(epoch, key -> DeltaCodec.encode(RingDelta.between(from, newest)));
    }

    private @Nullable Ring find(Epoch epoch) {
        for (Ring ring : rings) {
            if (ring.epoch().equals(epoch)) {
                return ring;
            }
        }
        return null;
    }
}
