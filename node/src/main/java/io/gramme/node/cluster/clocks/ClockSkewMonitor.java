package io.gramme.node.cluster.clocks;

import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterViewPublisher;
import io.gramme.node.cluster.membership.WriteBlock;
import io.gramme.node.store.causality.HybridClock;

/**
 * Feeds the peers' clock readings to {@link AgreedClock} and reports large clock skew. Operators get an alarm; if the
 * local clock is ahead, peers also see a gossip flag. Individual writes are checked when they are timestamped. Confined
 * to the control loop.
 */
public final class ClockSkewMonitor {
    private final AgreedClock clock;
    private final PeerClocks peers;
    private final ClusterViewPublisher publisher;
    private final ClusterEvents events;
    private final MembershipMetrics metrics;
    private boolean ahead;
    private boolean behind;

    /** @param peers the peer clocks of the control loop's shard */
    public ClockSkewMonitor(
            AgreedClock clock,
            PeerClocks peers,
            ClusterViewPublisher publisher,
            ClusterEvents events,
            MembershipMetrics metrics) {
        this.clock = clock;
        this.peers = peers;
        this.publisher = publisher;
        this.events = events;
        this.metrics = metrics;
    }

    public void start() {
        peers.onReading(this::check);
    }

    private void check() {
        clock.setBounds(peers.bounds());
        clock.setEarliestOffset(peers.earliestOffsetMillis());
        long localMillis = clock.localWallMillis();
        long peerMillis = peers.wallMillis();
        metrics.clockSkew(peers.maxSkewMillis());
        boolean isAhead = !HybridClock.mayIssueTimestamps(localMillis, peerMillis);
        if (isAhead != ahead) {
            ahead = isAhead;
            publisher.setWriteBlock(WriteBlock.CLOCK_AHEAD, isAhead);
            if (isAhead) {
                events.reportAlarm("this node's clock is " + (localMillis - peerMillis) / 1_000
                        + " s ahead of its peers'; other nodes coordinate its writes until the clock is corrected");
            } else {
                events.report("this node's clock agrees with its peers' again");
            }
        }
        checkLag(clock.wallMillis() - localMillis);
    }

    /** A slow clock only raises an alarm. It blocks nothing, because timestamps and TTLs use the agreed time. */
    private void checkLag(long lagMillis) {
        boolean isBehind = lagMillis > HybridClock.FAR_AHEAD_MILLIS;
        if (isBehind != behind) {
            behind = isBehind;
            if (isBehind) {
                events.reportAlarm("this node's clock is " + lagMillis / 1_000
                        + " s behind its peers': it uses their time until its own is corrected");
            } else {
                events.report("this node's clock is no longer behind its peers'");
            }
        }
    }
}
