package io.gramme.gossip;

import java.util.Arrays;

/**
 * Classifies the link to a member from the responses to this process's latest pings. If a ping is acknowledged only
 * indirectly, through a helper or over TCP, the member is healthy and the ping or its ack was lost. A busy machine is
 * slow on every route, so it does not look like a bad link. A ping with no response at all is no evidence about the
 * link.
 */
final class PingHistory {
    static final int WINDOW = 10;
    /** This many non-consecutive losses within the window mark the link as lossy. */
    static final int LOSSY_THRESHOLD = 3;
    /** This many consecutive losses mark the link as cut. A lossy link requires {@link #WINDOW}. */
    static final int LINK_DOWN_LOSSES = 6;
    /** A lossy link counts as good again after this many consecutive acks. */
    static final int RECOVERY_ACKS = 20;

    /** A ring buffer with the sequence number of each lost ping, or 0 for an acknowledged one. */
    private final long[] lostSequences = new long[WINDOW];

    private int nextIndex;
    private boolean lossy;
    /** The number of consecutive acks. */
    private int consecutiveAcks;
    /** The number of consecutive responses over TCP. */
    private int consecutiveTcpAcks;
    /** The arrival time of the last packet that came directly from the member. */
    private long lastPacketMillis;
    /** Whether such a packet has arrived during the current series of losses. */
    private boolean packetReceived;
    /** Whether no packet has arrived for so long that the member must have sent some. */
    private boolean inboundSilent;
    /** Whether the latest ping had no response at all. */
    private boolean unresponsive;

    /**
     * Records a ping that was acknowledged indirectly before its direct ack arrived.
     *
     * @param passMillis the period within which the member must have pinged this process
     */
    void onIndirectAck(long sequence, boolean overTcp, long now, long passMillis) {
        packetReceived &= consecutiveLosses() > 0;
        inboundSilent = now - lastPacketMillis > passMillis;
        unresponsive = false;
        consecutiveAcks = 0;
        consecutiveTcpAcks = overTcp ? consecutiveTcpAcks + 1 : 0;
        add(sequence);
    }

    /** Records the direct ack of a ping in flight. */
    void onAck() {
        if (isCut()) {
            reset();
        }
        consecutiveTcpAcks = 0;
        consecutiveAcks++;
        add(0);
        lossy &= consecutiveAcks < RECOVERY_ACKS;
    }

    /** Records the ack of a completed ping, which was therefore late and not lost. */
    void onLateAck(long sequence) {
        for (int i = 0; i < WINDOW; i++) {
            lostSequences[i] = lostSequences[i] == sequence ? 0 : lostSequences[i];
        }
        consecutiveTcpAcks = 0;
    }

    /** Records a ping that had no response on any route. */
    void onNoResponse() {
        unresponsive = true;
    }

    /** Records any packet that came directly from the member. */
    void onPacket(long now) {
        if (inboundSilent && isCut()) {
            reset();
        }
        lastPacketMillis = now;
        packetReceived = true;
        unresponsive = false;
        inboundSilent = false;
    }

    /** Resets the history, which no longer predicts the link's state. */
    void reset() {
        Arrays.fill(lostSequences, 0);
        lossy = false;
        inboundSilent = false;
        unresponsive = false;
        consecutiveAcks = 0;
        consecutiveTcpAcks = 0;
    }

    private void add(long sequence) {
        lostSequences[nextIndex] = sequence;
        nextIndex = (nextIndex + 1) % WINDOW;
        long losses = Arrays.stream(lostSequences).filter(entry -> entry != 0).count();
        // If all losses are consecutive, wait: the next pings will show whether the link is cut.
        lossy |= losses >= LOSSY_THRESHOLD && losses > consecutiveLosses();
    }

    private int consecutiveLosses() {
        int count = 0;
        while (count < WINDOW && lostSequences[Math.floorMod(nextIndex - 1 - count, WINDOW)] != 0) {
            count++;
        }
        return count;
    }

    private boolean isCut() {
        return consecutiveLosses() >= (lossy ? WINDOW : LINK_DOWN_LOSSES);
    }

    /** Whether more samples are needed to classify the link. */
    boolean needsMoreProbes() {
        LinkState link = link();
        return link == LinkState.LOSSY || (link == LinkState.GOOD && consecutiveLosses() > 0);
    }

    /** Whether the latest ping had no response and no packet has arrived from the member after it. */
    boolean isUnresponsive() {
        return unresponsive;
    }

    LinkState link() {
        if (isCut()) {
            if (consecutiveTcpAcks >= LINK_DOWN_LOSSES) {
                return LinkState.TCP_ONLY;
            } else if (inboundSilent) {
                return LinkState.INBOUND_BLOCKED;
            } else if (packetReceived) {
                return LinkState.OUTBOUND_BLOCKED;
            }
        }
        // The link is cut, but in a large cluster it takes a while to determine the direction.
        return lossy || consecutiveLosses() == WINDOW ? LinkState.LOSSY : LinkState.GOOD;
    }
}
