package io.gramme.node.store.causality;

import java.util.List;

/**
 * The part of a {@link KeyRecord} that only a strong key has. Such a record has one sibling, whose timestamp is the
 * key's version, or none if it stands for a purged key. Its <em>position</em> is its ballot and then its own timestamp,
 * and a merge keeps the record with the higher position, whole. No two proposed records share a position.
 *
 * @param ballot the ballot under which the record was proposed
 * @param highestFencingToken the highest fencing token of an accepted write, or 0
 */
public record StrongState(StrongBallot ballot, long highestFencingToken, Receipts receipts) {
    /** The state of a record that is not a strong key's, which is below all others. */
    static final StrongState NONE = new StrongState(StrongBallot.NONE, 0, Receipts.withHorizon(0));

    /** Builds a strong key's record. The timestamp must be above that of every record that it descends from. */
    public KeyRecord toRecord(Sibling version, long timestamp) {
        return new KeyRecord(
                CausalContext.of(version.dot(), timestamp), List.of(version), SiblingsMode.LWW, List.of(), this, null);
    }

    /** Returns the record that stands for a key of which only a position is left. */
    public static KeyRecord purgedRecord(StrongBallot ballot, CausalContext context) {
        StrongState state = new StrongState(ballot, 0, Receipts.withHorizon(context.hlc()));
        return new KeyRecord(context, List.of(), SiblingsMode.LWW, List.of(), state, null);
    }

    public static StrongState of(KeyRecord record) {
        StrongState state = record.strong();
        return state == null ? NONE : state;
    }

    /** Compares the positions of two records. */
    public static int compare(KeyRecord first, KeyRecord second) {
        int byBallot = of(first).ballot.compareTo(of(second).ballot);
        return byBallot != 0 ? byBallot : Long.compare(first.hlc(), second.hlc());
    }

    /**
     * Returns the record with the higher position. At equal positions, a record takes precedence over its purge ledger
     * entry.
     */
    static KeyRecord higher(KeyRecord first, KeyRecord second) {
        int order = compare(first, second);
        return order > 0
                        || (order == 0
                                && first.siblings().size() >= second.siblings().size())
                ? first
                : second;
    }
}
