package io.gramme.gossip;

/** The state machine's source of randomness. The same numbers reproduce the same execution. */
@FunctionalInterface
public interface RandomSource {
    /** Returns a number from 0 to bound - 1. The bound is positive. */
    int nextInt(int bound);
}
