package io.gramme.node.replication.region;

import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import java.util.List;

/**
 * A node's last report. Its times are those of the request, on the requester's clocks. The report is therefore never
 * older than they suggest, and clocks need not agree.
 *
 * @param roundTripMillis negative for a report that was saved by an earlier process
 */
record NodeReport(LagReport report, long polledMillis, long polledWallMillis, long roundTripMillis) {
    boolean isSaved() {
        return roundTripMillis < 0;
    }

    /** Whether the node has nothing to push of a partition that was due to a region before a monotonic time. */
    boolean hasPushed(int partition, int region, long beforeMillis) {
        Lag lag = report.towards(region);
        return lag != null && polledMillis - (lag.due().get(partition) ? lag.millis() : 0) > beforeMillis;
    }

    /** Returns this report, without a claim about the age of the missing writes. */
    NodeReport unbounded() {
        List<Lag> lags = report.lags().stream()
                .map(lag -> new Lag(lag.region(), lag.millis(), false, lag.due()))
                .toList();
        return new NodeReport(
                new LagReport(
                        report.epoch(), report.processId(), report.readyForTransition(), lags, report.downMembers()),
                polledMillis,
                polledWallMillis,
                roundTripMillis);
    }

    /** The wall-clock time before which all of the node's writes are in a region; 0 if it is unknown. */
    long completeUntilMillis(int region) {
        Lag lag = report.towards(region);
        return lag == null || !lag.bounded() ? 0 : Math.max(0, polledWallMillis - lag.millis());
    }
}
