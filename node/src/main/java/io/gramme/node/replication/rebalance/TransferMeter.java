package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.replication.rebalance.Transfers.Progress;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the progress and rate of incoming transfers from the shards' reports. Confined to the control loop. */
final class TransferMeter {
    private static final long NOT_BEGUN = -1;

    private final Clock clock;
    private final ShardReport[] reports;
    private long begunMillis = NOT_BEGUN;
    private long begunBytes;
    private int most;

    TransferMeter(Clock clock, int shards) {
        this.clock = clock;
        this.reports = new ShardReport[shards];
        Arrays.fill(reports, ShardReport.NOTHING);
    }

    void onReport(int shard, ShardReport report) {
        reports[shard] = report;
        int now = incoming().size();
        if (now == 0) {
            begunMillis = NOT_BEGUN;
            most = 0;
        } else if (begunMillis == NOT_BEGUN) {
            begunMillis = clock.monotonicMillis();
            begunBytes = arrivedBytes();
        }
        most = Math.max(most, now);
    }

    /** Whether any shard is copying or comparing partitions. */
    boolean isTransferring() {
        return Arrays.stream(reports).anyMatch(ShardReport::isTransferring);
    }

    Transfers transfers(@Nullable Ring ring) {
        List<Progress> incoming = incoming();
        List<Progress> retired = new ArrayList<>();
        for (ShardReport report : reports) {
            retired.addAll(report.motion().retired());
        }
        int pending = ring == null ? 0 : ring.ownership().pending();
        double seconds = begunMillis == NOT_BEGUN ? 0 : (clock.monotonicMillis() - begunMillis) / 1000.0;
        int arrived = Math.max(0, most - incoming.size());
        return new Transfers(pending, incoming, retired, arrived, arrivedBytes() - begunBytes, seconds);
    }

    private List<Progress> incoming() {
        List<Progress> all = new ArrayList<>();
        for (ShardReport report : reports) {
            all.addAll(report.motion().incoming());
        }
        return all;
    }

    private long arrivedBytes() {
        return Arrays.stream(reports)
                .mapToLong(report -> report.motion().arrivedBytes())
                .sum();
    }
}
