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
    static final int LOSSY = 3;
    /** This many consecutive losses mark the link as cut. A lossy link requires {@link #WINDOW}. */
    static final int CUT = 6;
    /** A lossy link counts as good again after this many consecutive acks. */
    static final int RECOVERY_ACKS = 20;

    /** A ring buffer with the sequence number of each lost ping, or 0 for an acknowledged one. */
    private final long[] lost = new long[WINDOW];

    private int next;
    private boolean lossy;
    /** The number of consecutive acks. */
    private int acks;
    /** The number of consecutive responses over TCP. */
    private int tcp;
    /** The arrival time of the last packet that came directly from the member. */
    private long lastPacketMillis;
    /** Whether such a packet has arrived during the current series of losses. */
    private boolean packetReceived;
    /** Whether no packet has arrived for so long that the member must have sent some. */
    private boolean silent;
    /** Whether the latest ping had no response at all. */
    private boolean missing;

    /**
     * Records a ping that was acknowledged indirectly before its direct ack arrived.
     *
     * @param passMillis the period within which the member must have pinged this process
     */
    void onDetour(long sequence, boolean overTcp, long now, long passMillis) {
        packetReceived &= lostInRow() > 0;
        silent = now - lastPacketMillis > passMillis;
        missing = false;
        acks = 0;
        tcp = overTcp ? tcp + 1 : 0;
        add(sequence);
    }

    /** Records the direct ack of a ping in flight. */
    void onAck() {
        if (isCut()) {
            forget();
        }
        tcp = 0;
        acks++;
        add(0);
        lossy &= acks < RECOVERY_ACKS;
    }

    /** Records the ack of a completed ping, which was therefore late and not lost. */
    void onLateAck(long sequence) {
        for (int i = 0; i < WINDOW; i++) {
            lost[i] = lost[i] == sequence ? 0 : lost[i];
        }
        tcp = 0;
    }

    /** Records a ping that had no response on any route. */
    void onNoResponse() {
        missing = true;
    }

    /** Records any packet that came directly from the member. */
    void onPacket(long now) {
        if (silent && isCut()) {
            forget();
        }
        lastPacketMillis = now;
        packetReceived = true;
        missing = false;
        silent = false;
    }

    /** Resets the history, which no longer predicts the link's state. */
    void forget() {
        Arrays.fill(lost, 0);
        lossy = false;
        silent = false;
        missing = false;
        acks = 0;
        tcp = 0;
    }

    private void add(long sequence) {
        lost[next] = sequence;
        next = (next + 1) % WINDOW;
        long all = Arrays.stream(lost).filter(one -> one != 0).count();
        // If all losses are consecutive, wait: the next pings will show whether the link is cut.
        lossy |= all >= LOSSY && all > lostInRow();
    }

    private int lostInRow() {
        int inRow = 0;
        while (inRow < WINDOW && lost[Math.floorMod(next - 1 - inRow, WINDOW)] != 0) {
            inRow++;
        }
        return inRow;
    }

    private boolean isCut() {
        return lostInRow() >= (lossy ? WINDOW : CUT);
    }

    /** Whether more samples are needed to classify the link. */
    boolean needsMoreProbes() {
        LinkState link = link();
        return link == LinkState.LOSSY || (link == LinkState.GOOD && lostInRow() > 0);
    }

    /** Whether the latest ping had no response and no packet has arrived from the member after it. */
    boolean isUnresponsive() {
        return missing;
    }

    LinkState link() {
        if (isCut()) {
            if (tcp >= CUT) {
                return LinkState.TCP_ALONE;
            } else if (silent) {
                return LinkState.UNHEARD;
            } else if (packetReceived) {
                return LinkState.DEAF;
            }
        }
        // The link is cut, but in a large cluster it takes a while to determine the direction.
        return lossy || lostInRow() == WINDOW ? LinkState.LOSSY : LinkState.GOOD;
    }
}
