package io.gramme.node.replication.rebalance;

import io.gramme.ring.Key;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * This node's durable role for one partition. The ring alone does not determine it: a node that was down may see only
 * the last of several ring versions, and the validity of its data depends on the versions in between.
 *
 * @param targetEpoch the packed epoch that set the target replica set for which it is copying; 0 in other states
 * @param sealedEpoch the packed epoch of the replica sets that it has sealed; 0 for none
 * @param handedOffMillis the wall-clock time at which the handoff finished; 0 in other states
 * @param cursors the transfer position for each current owner, by node index; only while copying
 */
record PartitionOwnership(
        State state, long targetEpoch, long sealedEpoch, long handedOffMillis, Map<Integer, Cursor> cursors) {
    static final PartitionOwnership NONE = of(State.NONE);
    static final PartitionOwnership OWNER = of(State.OWNER);

    /** The states. Their codes and texts must not change. */
    enum State {
        /** Neither a current nor a new owner; holds no data. */
        NONE(0, "free"),
        /** A new owner that is copying from the current owners. */
        INCOMING(1, "incoming"),
        /** A current owner. */
        OWNER(2, "owner"),
        /** A former owner whose data is still in the live key space. */
        RETIRING(3, "leaving"),
        /** The data is retired, and the owners may still lack some of it. */
        HANDOFF_PENDING(4, "unpushed"),
        /** The owners have all the data; it is retained until cleanup. */
        HANDED_OFF(5, "pushed"),
        /** No longer a new owner; the partial copy must be deleted. */
        DROPPING(6, "dropping"),
        /**
         * The retired data is returning to the live key space, because this node is an owner again under a ring of a
         * higher term, or because most of the owners are declared lost.
         */
        REINSTATING(7, "returning");

        private final int code;
        private final String text;

        State(int code, String text) {
            this.code = code;
            this.text = text;
        }

        int code() {
            return code;
        }

        static State ofCode(int code) {
            for (State state : values()) {
                if (state.code == code) {
                    return state;
                }
            }
            throw new IllegalArgumentException("unknown partition state code " + code);
        }

        /** The name in the API; must not change. */
        public String text() {
            return text;
        }
    }

    /** The position of a transfer: all keys up to {@code after} are durable here; {@code null} for none. */
    record Cursor(@Nullable Key after, boolean complete) {
        static final Cursor START = new Cursor(null, false);
    }

    /**
     * This node's position in a ring version.
     *
     * @param owner whether it is in the current replica set
     * @param target whether it is in the target replica set
     * @param changedEpoch the packed epoch that last changed the replica sets
     * @param gapless whether this ring version directly follows the previously known one
     */
    record RingPosition(boolean owner, boolean target, long changedEpoch, boolean gapless) {}

    PartitionOwnership {
        cursors = Collections.unmodifiableMap(new TreeMap<>(cursors));
    }

    static PartitionOwnership of(State state) {
        return new PartitionOwnership(state, 0, 0, 0, Map.of());
    }

    static PartitionOwnership incoming(long targetEpoch) {
        return new PartitionOwnership(State.INCOMING, targetEpoch, 0, 0, Map.of());
    }

    static PartitionOwnership handedOff(long atMillis) {
        return new PartitionOwnership(State.HANDED_OFF, 0, 0, atMillis, Map.of());
    }

    /** Returns the role under a new ring version. */
    PartitionOwnership afterRingChange(RingPosition position) {
        return switch (state) {
            case NONE -> position.owner ? OWNER : position.target ? incoming(position.changedEpoch) : this;
            case OWNER -> position.owner ? this : of(State.RETIRING);
            case INCOMING -> continueIncoming(position);
            case RETIRING, HANDOFF_PENDING, HANDED_OFF -> position.owner ? of(State.REINSTATING) : this;
            case DROPPING, REINSTATING -> this;
        };
    }

    /**
     * A copy is valid only for the replica sets for which it was started. After a change it may continue only if no
     * ring version was skipped. If a skipped one excluded this node, records purged meanwhile would be resurrected.
     */
    private PartitionOwnership continueIncoming(RingPosition position) {
        if (position.owner) {
            return OWNER;
        }
        if (!position.target) {
            return of(State.DROPPING);
        }
        if (position.changedEpoch == targetEpoch) {
            return this;
        }
        return position.gapless
                ? new PartitionOwnership(state, position.changedEpoch, 0, 0, cursors)
                : of(State.DROPPING);
    }

    /** Returns the next role under the same ring, after the work of this state is complete. */
    PartitionOwnership afterWorkDone(RingPosition position, long wallMillis) {
        return switch (state) {
            case RETIRING -> of(State.HANDOFF_PENDING);
            case HANDOFF_PENDING -> handedOff(wallMillis);
            case HANDED_OFF, DROPPING -> NONE.afterRingChange(position);
            case REINSTATING -> position.owner || position.target ? NONE.afterRingChange(position) : of(State.RETIRING);
            case NONE, INCOMING, OWNER -> this;
        };
    }

    /** Whether records of the partition may be merged into the live key space. */
    boolean acceptsRecords() {
        return state == State.OWNER || state == State.INCOMING;
    }

    /** Whether the owners may still lack data that this node holds. */
    boolean hasUnpushedData() {
        return state == State.RETIRING || state == State.HANDOFF_PENDING || state == State.REINSTATING;
    }

    Cursor cursor(int source) {
        return cursors.getOrDefault(source, Cursor.START);
    }

    PartitionOwnership with(int source, Cursor cursor) {
        Map<Integer, Cursor> updated = new TreeMap<>(cursors);
        updated.put(source, cursor);
        return new PartitionOwnership(state, targetEpoch, sealedEpoch, handedOffMillis, updated);
    }

    PartitionOwnership withoutCursors() {
        return new PartitionOwnership(state, targetEpoch, sealedEpoch, handedOffMillis, Map.of());
    }

    PartitionOwnership withSeal(long epoch) {
        return new PartitionOwnership(state, targetEpoch, epoch, handedOffMillis, cursors);
    }
}
