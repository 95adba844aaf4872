package io.gramme.node.store.causality;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * An exact set of dots: a version vector plus isolated dots beyond it, together with the highest timestamp of the
 * covered writes. The form is canonical: a dot that directly follows the vector is folded into it, so equal sets have
 * equal representations.
 *
 * <p>Both records and clients hold causal contexts. A context may safely cover fewer dots than its holder has seen, but
 * never more. Immutable.
 */
public final class CausalContext {
    /** The context of a blind write, which covers no dots. */
    public static final CausalContext EMPTY = new CausalContext(VersionVector.EMPTY, List.of(), 0);

    private final VersionVector vector;
    private final List<Dot> isolated;
    private final long hlc;

    private CausalContext(VersionVector vector, List<Dot> isolated, long hlc) {
        this.vector = vector;
        this.isolated = isolated;
        this.hlc = hlc;
    }

    /**
     * Builds the canonical form.
     *
     * @param dots in any order; they may lie inside or beyond the vector
     * @param hlc the highest timestamp of the covered writes, or 0 if unknown
     */
    public static CausalContext of(VersionVector vector, Collection<Dot> dots, long hlc) {
        if (dots.isEmpty()) {
            return vector.isEmpty() && hlc == 0 ? EMPTY : new CausalContext(vector, List.of(), hlc);
        }
        VersionVector folded = vector;
        List<Dot> isolatedDots = new ArrayList<>(dots.size());
        for (Dot dot : new TreeSet<>(dots)) {
            long coveredCounter = folded.counter(dot.actor());
            if (dot.counter() == coveredCounter + 1) {
                folded = folded.with(dot.actor(), dot.counter());
            } else if (dot.counter() > coveredCounter) {
                isolatedDots.add(dot);
            }
        }
        return new CausalContext(folded, List.copyOf(isolatedDots), hlc);
    }

    /** A context that covers a dot and all earlier dots of its actor. */
    public static CausalContext through(Dot last, long hlc) {
        return of(VersionVector.EMPTY.with(last.actor(), last.counter()), List.of(), hlc);
    }

    /** A context that covers exactly one dot. */
    public static CausalContext of(Dot dot, long hlc) {
        return of(VersionVector.EMPTY, List.of(dot), hlc);
    }

    /** Skips canonicalization; for the decoder, which has already verified the form. */
    static CausalContext ofCanonical(VersionVector vector, List<Dot> isolated, long hlc) {
        return new CausalContext(vector, isolated, hlc);
    }

    public VersionVector vector() {
        return vector;
    }

    /** The dots beyond the vector, in ascending order. None directly follows the vector. */
    public List<Dot> isolated() {
        return isolated;
    }

    /** The highest timestamp of the covered writes, or 0 for none. Only an upper bound if dots were removed. */
    public long hlc() {
        return hlc;
    }

    /** Whether the context covers no dots. */
    public boolean isEmpty() {
        return vector.isEmpty() && isolated.isEmpty();
    }

    public boolean covers(Dot dot) {
        return vector.covers(dot) || (!isolated.isEmpty() && isolated.contains(dot));
    }

    /** Whether this context covers every dot of the other. Timestamps are ignored. */
    public boolean covers(CausalContext other) {
        // Only the vector can cover a range 1..n, because there is a gap before every isolated dot.
        return vector.covers(other.vector) && coversAll(other.isolated);
    }

    private boolean coversAll(List<Dot> dots) {
        for (int i = 0; i < dots.size(); i++) {
            if (!covers(dots.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** The union of both contexts. Reuses one of them if it covers the other and its timestamp is not lower. */
    public CausalContext union(CausalContext other) {
        if (hlc >= other.hlc && covers(other)) {
            return this;
        }
        if (other.hlc >= hlc && other.covers(this)) {
            return other;
        }
        VersionVector unionVector = vector.union(other.vector);
        long maxHlc = Math.max(hlc, other.hlc);
        if (isolated.isEmpty() && other.isolated.isEmpty()) {
            return new CausalContext(unionVector, List.of(), maxHlc);
        }
        List<Dot> dots = new ArrayList<>(isolated);
        dots.addAll(other.isolated);
        return of(unionVector, dots, maxHlc);
    }

    /** Returns this context with one more dot. */
    public CausalContext with(Dot dot, long dotHlc) {
        long maxHlc = Math.max(hlc, dotHlc);
        if (covers(dot)) {
            return maxHlc == hlc ? this : new CausalContext(vector, isolated, maxHlc);
        }
        if (isolated.isEmpty() && vector.counter(dot.actor()) + 1 == dot.counter()) {
            return new CausalContext(vector.with(dot.actor(), dot.counter()), isolated, maxHlc);
        }
        List<Dot> dots = new ArrayList<>(isolated);
        dots.add(dot);
        return of(vector, dots, maxHlc);
    }

    /** Returns this context without the matching isolated dots. The timestamp remains as an upper bound. */
    CausalContext withoutIsolated(Predicate<Dot> isOmitted) {
        List<Dot> retained = isolated.stream().filter(isOmitted.negate()).toList();
        return retained.size() == isolated.size() ? this : new CausalContext(vector, retained, hlc);
    }

    /** Returns this context with a different vector. The isolated dots must remain canonical relative to it. */
    CausalContext withVector(VersionVector newVector) {
        return of(newVector, isolated, hlc);
    }

    /** The highest covered counter of an actor, or 0 for none. */
    public long maxCounter(long actor) {
        long max = vector.counter(actor);
        for (int i = 0; i < isolated.size(); i++) {
            Dot dot = isolated.get(i);
            if (dot.actor() == actor) {
                max = Math.max(max, dot.counter());
            }
        }
        return max;
    }

    /** Number of vector entries and isolated dots. */
    public int size() {
        return vector.size() + isolated.size();
    }

    /** Whether both contexts cover the same dots. Timestamps are ignored. */
    public boolean hasSameDots(CausalContext other) {
        return vector.equals(other.vector) && isolated.equals(other.isolated);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CausalContext context && hlc == context.hlc && hasSameDots(context);
    }

    @Override
    public int hashCode() {
        return 31 * (31 * vector.hashCode() + isolated.hashCode()) + Long.hashCode(hlc);
    }

    @Override
    public String toString() {
        return vector + (isolated.isEmpty() ? "" : "+" + isolated) + "@" + hlc;
    }
}
