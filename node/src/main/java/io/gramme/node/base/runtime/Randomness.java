package io.gramme.node.base.runtime;

/** A seeded source of random numbers for one component. Not thread-safe; fork a source for each thread. */
public interface Randomness {
    long nextLong();

    /** A number from 0 to bound - 1; the bound is positive. */
    int nextInt(int bound);

    /** A number from 0 (inclusive) to 1 (exclusive). */
    double nextDouble();

    /**
     * Creates a source for the named component. It depends only on this source's seed and the name, not on earlier
     * draws, so adding a draw to one component never changes another's sequence.
     */
    Randomness fork(String name);
}
