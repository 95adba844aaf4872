package io.gramme.node.store.causality;

import java.util.Arrays;

/**
 * Maps each actor to the counter up to which all of its writes have been seen. Immutable and sorted by actor
 * (unsigned), so lookups use binary search and merges take linear time.
 */
public final class VersionVector {
    public static final VersionVector EMPTY = new VersionVector(new long[0], new long[0]);

    private final long[] actors;
    private final long[] counters;

    private VersionVector(long[] actors, long[] counters) {
        this.actors = actors;
        this.counters = counters;
    }

    /** Wraps the arrays without copying. Actors must be unique and sorted (unsigned), and counters at least 1. */
    static VersionVector ofSorted(long[] actors, long[] counters) {
        return actors.length == 0 ? EMPTY : new VersionVector(actors, counters);
    }

    /** Number of actors. */
    public int size() {
        return actors.length;
    }

    public boolean isEmpty() {
        return actors.length == 0;
    }

    /** The i-th actor in unsigned order, 0..size-1. */
    public long actorAt(int index) {
        return actors[index];
    }

    /** The counter of the i-th actor, from 1. */
    public long counterAt(int index) {
        return counters[index];
    }

    /** The counter of an actor, or 0 if it is absent. */
    public long counter(long actor) {
        int index = indexOf(actor);
        return index < 0 ? 0 : counters[index];
    }

    /** Whether the write with this dot has been seen. */
    public boolean covers(Dot dot) {
        return counter(dot.actor()) >= dot.counter();
    }

    /** Whether this vector dominates or equals the other. */
    @SuppressWarnings("ReferenceEquality") // only a shortcut
    public boolean covers(VersionVector other) {
        if (other == this) {
            return true;
        }
        if (other.actors.length > actors.length) {
            return false;
        }
        int index = 0;
        for (int otherIndex = 0; otherIndex < other.actors.length; otherIndex++) {
            long actor = other.actors[otherIndex];
            while (index < actors.length && Long.compareUnsigned(actors[index], actor) < 0) {
                index++;
            }
            if (index == actors.length || actors[index] != actor || counters[index] < other.counters[otherIndex]) {
                return false;
            }
        }
        return true;
    }

    /** The pointwise maximum. Returns one of the two vectors unchanged if it covers the other. */
    public VersionVector union(VersionVector other) {
        if (covers(other)) {
            return this;
        }
        if (other.covers(this)) {
            return other;
        }
        long[] unionActors = new long[actors.length + other.actors.length];
        long[] unionCounters = new long[unionActors.length];
        int size = 0;
        int index = 0;
        int otherIndex = 0;
        while (index < actors.length || otherIndex < other.actors.length) {
            int order = compareHeads(index, other, otherIndex);
            unionActors[size] = order <= 0 ? actors[index] : other.actors[otherIndex];
            long counter = order <= 0 ? counters[index++] : 0;
            unionCounters[size++] = order >= 0 ? Math.max(counter, other.counters[otherIndex++]) : counter;
        }
        return new VersionVector(Arrays.copyOf(unionActors, size), Arrays.copyOf(unionCounters, size));
    }

    private int compareHeads(int index, VersionVector other, int otherIndex) {
        if (index == actors.length) {
            return 1;
        }
        return otherIndex == other.actors.length ? -1 : Long.compareUnsigned(actors[index], other.actors[otherIndex]);
    }

    /** Returns this vector with an actor's counter set. The counter must not decrease. */
    VersionVector with(long actor, long counter) {
        int index = indexOf(actor);
        if (index >= 0) {
            long[] newCounters = counters.clone();
            newCounters[index] = counter;
            return new VersionVector(actors, newCounters);
        }
        int insertionPoint = -index - 1;
        long[] newActors = insert(actors, insertionPoint, actor);
        return new VersionVector(newActors, insert(counters, insertionPoint, counter));
    }

    private static long[] insert(long[] values, int insertionPoint, long value) {
        long[] result = Arrays.copyOf(values, values.length + 1);
        System.arraycopy(values, insertionPoint, result, insertionPoint + 1, values.length - insertionPoint);
        result[insertionPoint] = value;
        return result;
    }

    /** Returns this vector without the actors whose positions are marked in {@code removed}. */
    VersionVector without(boolean[] removed) {
        long[] retainedActors = new long[actors.length];
        long[] retainedCounters = new long[actors.length];
        int size = 0;
        for (int i = 0; i < actors.length; i++) {
            if (!removed[i]) {
                retainedActors[size] = actors[i];
                retainedCounters[size++] = counters[i];
            }
        }
        return ofSorted(Arrays.copyOf(retainedActors, size), Arrays.copyOf(retainedCounters, size));
    }

    /** Binary search in unsigned order: the index, or -(insertion point) - 1. */
    private int indexOf(long actor) {
        int low = 0;
        int high = actors.length - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compareUnsigned(actors[middle], actor);
            if (order == 0) {
                return middle;
            }
            if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    @Override
    public boolean equals(Object other) {
        return other == this
                || (other instanceof VersionVector vector
                        && Arrays.equals(actors, vector.actors)
                        && Arrays.equals(counters, vector.counters));
    }

    @Override
    public int hashCode() {
        return 31 * Arrays.hashCode(actors) + Arrays.hashCode(counters);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder("{");
        for (int i = 0; i < actors.length; i++) {
            text.append(i == 0 ? "" : ", ")
                    .append(Actor.toString(actors[i]))
                    .append(':')
                    .append(counters[i]);
        }
        return text.append('}').toString();
    }
}
