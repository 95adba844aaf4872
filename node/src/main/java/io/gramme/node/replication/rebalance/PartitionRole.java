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
 * @param attemptEpoch the packed epoch that set the target replica set for which it is copying; 0 in other states
 * @param sealedEpoch the packed epoch of the replica sets that it has sealed; 0 for none
 * @param sinceMillis the wall-clock time at which the handoff finished; 0 in other states
 * @param cursors the transfer position for each current owner, by node index; only while copying
 */
record PartitionRole(State state, long attemptEpoch, long sealedEpoch, long sinceMillis, Map<Integer, Cursor> cursors) {
    static final PartitionRole NONE = of(State.NONE);
    static final PartitionRole OWNER = of(State.OWNER);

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

    PartitionRole {
        cursors = Collections.unmodifiableMap(new TreeMap<>(cursors));
    }

    static PartitionRole of(State state) {
        return new PartitionRole(state, 0, 0, 0, Map.of());
    }

    static PartitionRole incoming(long attemptEpoch) {
        return new PartitionRole(State.INCOMING, attemptEpoch, 0, 0, Map.of());
    }

    static PartitionRole handedOff(long atMillis) {
        return new PartitionRole(State.HANDED_OFF, 0, 0, atMillis, Map.of());
    }

    /** Returns the role under a new ring version. */
    PartitionRole afterRingChange(RingPosition position) {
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
    private PartitionRole continueIncoming(RingPosition position) {
        if (position.owner) {
            return OWNER;
        }
        if (!position.target) {
            return of(State.DROPPING);
        }
        if (position.changedEpoch == attemptEpoch) {
            return this;
        }
        return position.gapless ? new PartitionRole(state, position.changedEpoch, 0, 0, cursors) : of(State.DROPPING);
    }

    /** Returns the next role under the same ring, after the work of this state is complete. */
    PartitionRole afterWorkDone(RingPosition position, long wallMillis) {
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

    PartitionRole with(int source, Cursor cursor) {
        Map<Integer, Cursor> updated = new TreeMap<>(cursors);
        updated.put(source, cursor);
        return new PartitionRole(state, attemptEpoch, sealedEpoch, sinceMillis, updated);
    }

    PartitionRole withoutCursors() {
        return new PartitionRole(state, attemptEpoch, sealedEpoch, sinceMillis, Map.of());
    }

    PartitionRole withSeal(long epoch) {
        return new PartitionRole(state, attemptEpoch, epoch, sinceMillis, cursors);
    }
}
