package io.gramme.node.store.causality;

/**
 * The identity under which dots are issued, packed into 64 bits and compared unsigned: node index (12) | generation
 * (12) | actor number (40).
 *
 * <p>An actor belongs to one key on one node and is never reused. The ring assigns each node index only once, the
 * generation rises with each restore, clone or corruption, and the actor number comes from a durably reserved counter
 * range ({@link CounterRangeAllocator}).
 */
public final class Actor {
    /** The exclusive upper bound of node indices. */
    public static final int NODE_INDEX_LIMIT = 1 << 12;
    /** The exclusive upper bound of generations. */
    public static final int GENERATION_LIMIT = 1 << 12;
    /** The exclusive upper bound of actor numbers. */
    public static final long NUMBER_LIMIT = 1L << 40;

    private Actor() {}

    /**
     * Packs an actor.
     *
     * @param nodeIndex 0..4095
     * @param generation 0..4095
     * @param number the actor number, 0..2^40-1
     */
    public static long of(int nodeIndex, int generation, long number) {
        if (nodeIndex < 0 || nodeIndex >= NODE_INDEX_LIMIT) {
            throw new IllegalArgumentException("node index " + nodeIndex + ", allowed 0..4095");
        }
        if (generation < 0 || generation >= GENERATION_LIMIT) {
            throw new IllegalArgumentException("generation " + generation + ", allowed 0..4095");
        }
        if (number < 0 || number >= NUMBER_LIMIT) {
            throw new IllegalArgumentException("actor number " + number + ", allowed 0..2^40-1");
        }
        return ((long) nodeIndex << 52) | ((long) generation << 40) | number;
    }

    /** The node index, 0..4095. */
    public static int nodeIndex(long actor) {
        return (int) (actor >>> 52);
    }

    /** The generation, 0..4095. */
    public static int generation(long actor) {
        return (int) (actor >>> 40) & 0xfff;
    }

    /** The actor number, 0..2^40-1. */
    public static long number(long actor) {
        return actor & (NUMBER_LIMIT - 1);
    }

    /** Formats the actor for display as {@code node.generation.number}. */
    public static String toString(long actor) {
        return nodeIndex(actor) + "." + generation(actor) + "." + number(actor);
    }
}
