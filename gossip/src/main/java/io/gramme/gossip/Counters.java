package io.gramme.gossip;

/**
 * The state machine's counters, accumulated from its start.
 *
 * @param droppedOtherCluster packets from another cluster
 * @param droppedUnsigned packets whose signature matches neither key
 * @param droppedMalformed packets that are too short, or signed but not decodable
 * @param probesFailed probes by this process that had no response
 * @param refutations accusations that this process refuted
 * @param stalls detected pauses of this process
 */
public record Counters(
        long datagramsReceived,
        long datagramsSent,
        long droppedOtherCluster,
        long droppedUnsigned,
        long droppedMalformed,
        long probesFailed,
        long refutations,
        long stalls) {}
