package io.gramme.chaos.swarm;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.Locale;

/**
 * One operation or fault in a plan.
 *
 * @param number its position in the original plan; unchanged by shrinking
 * @param atNanos its time from the start of the safety phase
 * @param machine the machine that it primarily affects
 * @param seed the seed for all its other choices
 */
public record Step(int number, long atNanos, Action action, int machine, long seed) implements Comparable<Step> {
    /** The step's own source of randomness. */
    Randomness randomness() {
        return new SeededRandomness(seed);
    }

    @Override
    public int compareTo(Step other) {
        int byTime = Long.compare(atNanos, other.atNanos);
        return byTime != 0 ? byTime : Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "#%d at %.4f s: %s n%d", number, atNanos / 1e9, action, machine + 1);
    }
}
