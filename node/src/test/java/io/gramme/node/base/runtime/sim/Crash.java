package io.gramme.node.base.runtime.sim;

import io.gramme.node.base.runtime.Randomness;

/**
 * Determines which unsynced operations survive a crash. Forced operations always survive, but a file is reachable only
 * through surviving names.
 */
public sealed interface Crash {
    /** A sector: the unit that a disk writes whole or not at all. */
    int SECTOR_BYTES = 512;
    /** A page of the operating system's cache. */
    int PAGE_BYTES = 4096;

    /** A power cut that loses everything unsynced. */
    record SyncedOnly() implements Crash {}

    /**
     * A process crash (kill -9). The operating system keeps running, so all writes survive. Those whose fsync failed
     * stay readable, but only until a power cut (Rebello et al., ATC 2020).
     */
    record Everything() implements Crash {}

    /**
     * A power cut that keeps a prefix of the unsynced operations, and the first bytes of the next one if that is an
     * append.
     *
     * @param operations 0 to {@link SimFiles#unsyncedCount()}
     * @param tornBytes 0 or more; a value above the length of the next append keeps all of it
     */
    record Prefix(int operations, int tornBytes) implements Crash {}

    /**
     * A power cut after the disk wrote any subset of the unsynced data in any order. Each appended page and each name
     * change survives at random. A file gets any length that it may have had, and missing pages below that length are
     * zeros.
     *
     * @param pageBytes {@link #SECTOR_BYTES}, {@link #PAGE_BYTES} or any positive number
     * @param keepProbability probability from 0 to 1 that a page or a name survives
     */
    record Arbitrary(Randomness randomness, int pageBytes, double keepProbability) implements Crash {
        public Arbitrary {
            if (pageBytes < 1 || keepProbability < 0 || keepProbability > 1) {
                throw new IllegalArgumentException("pageBytes " + pageBytes + ", keep " + keepProbability);
            }
        }
    }

    static Crash syncedOnly() {
        return new SyncedOnly();
    }

    static Crash everything() {
        return new Everything();
    }

    static Crash prefix(int operations) {
        return new Prefix(operations, 0);
    }

    /** Keeps a random subset of the unsynced data, half on average, in units of either sectors or pages. */
    static Crash arbitrary(Randomness randomness) {
        return new Arbitrary(randomness, randomness.nextInt(2) == 0 ? SECTOR_BYTES : PAGE_BYTES, 0.5);
    }
}
