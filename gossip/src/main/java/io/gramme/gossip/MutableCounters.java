package io.gramme.gossip;

/** The mutable counters behind {@link Counters}. */
final class MutableCounters {
    long received;
    long sent;
    long otherCluster;
    long unsigned;
    long malformed;
    long probesFailed;
    long refutations;
    long stalls;

    Counters snapshot() {
        return new Counters(received, sent, otherCluster, unsigned, malformed, probesFailed, refutations, stalls);
    }
}
