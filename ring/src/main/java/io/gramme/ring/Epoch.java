package io.gramme.ring;

/**
 * The identifier of a ring version. Epochs are totally ordered, and a higher term outranks any number.
 *
 * @param term 1..32767, raised only by a recovery or a restore; 0 is reserved for {@link #NONE}
 * @param number 1..2^48-1; counts the ring versions and is not reset by a new term
 */
public record Epoch(int term, long number) implements Comparable<Epoch> {
    public static final int MAX_TERM = (1 << 15) - 1;
    public static final long MAX_NUMBER = (1L << 48) - 1;
    /** The epoch before the first ring, which is lower than every other. */
    public static final Epoch NONE = new Epoch(0, 0);
    /** The epoch of a cluster's first ring. */
    public static final Epoch FIRST = new Epoch(1, 1);

    public Epoch {
        boolean isNone = term == 0 && number == 0;
        if (!isNone && (term < 1 || term > MAX_TERM || number < 1 || number > MAX_NUMBER)) {
            throw new IllegalArgumentException("epoch " + term + "." + number + " out of range");
        }
    }

    /** The epoch of the next ring version in the same term. */
    public Epoch next() {
        return new Epoch(term, number + 1);
    }

    /** The first epoch after a recovery. */
    public Epoch nextTerm() {
        return new Epoch(term + 1, number + 1);
    }

    /** Packs both parts into one number with the same ordering, for requests and compact tables. */
    public long packed() {
        return ((long) term << 48) | number;
    }

    /** The inverse of {@link #packed}. Throws {@link IllegalArgumentException} if the number is not a valid epoch. */
    public static Epoch unpack(long packed) {
        return new Epoch((int) (packed >>> 48), packed & MAX_NUMBER);
    }

    public boolean isAfter(Epoch other) {
        return packed() > other.packed();
    }

    /** Parses {@code term.number}. Throws {@link IllegalArgumentException} if the text is invalid. */
    public static Epoch parse(String text) {
        int dot = text.indexOf('.');
        if (dot < 0) {
            throw new IllegalArgumentException("epoch '" + text + "' is not term.number");
        }
        return new Epoch(Integer.parseInt(text.substring(0, dot)), Long.parseLong(text.substring(dot + 1)));
    }

    @Override
    public int compareTo(Epoch other) {
        return Long.compare(packed(), other.packed());
    }

    @Override
    public String toString() {
        return term + "." + number;
    }
}
