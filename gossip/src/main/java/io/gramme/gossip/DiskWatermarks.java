package io.gramme.gossip;

/**
 * The progress marks of a data directory. They only increase, so a node that learns of higher marks than its own is
 * running on a restored disk. Every packet header carries them, and a change needs no new incarnation.
 *
 * @param generation raised after a restore, a clone or corruption
 * @param counterRangeEnd the end of the durable counter range of actor numbers
 * @param logSequence the last fsynced sequence number of the value log
 */
public record DiskWatermarks(long generation, long counterRangeEnd, long logSequence) {
    /** The marks of an empty directory. */
    public static final DiskWatermarks NONE = new DiskWatermarks(0, 0, 0);

    public DiskWatermarks {
        Bounds.require(generation >= 0 && counterRangeEnd >= 0 && logSequence >= 0, "marks must not be negative");
    }

    /** Merges marks: the higher generation wins, and within one generation each field takes its maximum. */
    public DiskWatermarks max(DiskWatermarks other) {
        if (generation != other.generation) {
            return generation > other.generation ? this : other;
        }
        return new DiskWatermarks(
                generation, Math.max(counterRangeEnd, other.counterRangeEnd), Math.max(logSequence, other.logSequence));
    }

    /** Whether a directory with the other marks could not have announced these. */
    public boolean exceeds(DiskWatermarks other) {
        return !max(other).equals(other);
    }
}
