package io.gramme.node.replication.rebalance;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.replication.rebalance.TransferStatus.Progress;
import io.gramme.ring.Ring;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Computes the progress, rate and remaining time of incoming transfers from the shards' reports. The rate follows the
 * throttle and the clients, so only the last half minute counts. Confined to the control loop.
 */
final class TransferMeter {
    private static final long SAMPLE_INTERVAL_MILLIS = 1_000;
    private static final int MAX_SAMPLES = 30;

    private final Clock clock;
    private final ShardReport[] reports;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long startBytes;
    private int peakIncoming;

    /** @param remaining the partitions still to be copied, counting a partly copied one as a fraction */
    private record Sample(long millis, long bytes, double remaining) {}

    TransferMeter(Clock clock, int shards) {
        this.clock = clock;
        this.reports = new ShardReport[shards];
        Arrays.fill(reports, ShardReport.EMPTY);
    }

    void onReport(int shard, ShardReport report) {
        reports[shard] = report;
        List<Progress> incoming = incoming();
        Sample current = sample(incoming);
        Sample last = samples.peekLast();
        if (last == null && !incoming.isEmpty()) {
            startBytes = current.bytes;
        } else if (last != null && current.remaining > last.remaining) {
            // Work was added, so the older samples no longer measure progress.
            samples.clear();
        }
        if (samples.isEmpty() || current.millis - samples.getLast().millis >= SAMPLE_INTERVAL_MILLIS) {
            samples.addLast(current);
        }
        if (samples.size() > MAX_SAMPLES) {
            samples.removeFirst();
        }
        peakIncoming = Math.max(peakIncoming, incoming.size());
        if (incoming.isEmpty()) {
            samples.clear();
            peakIncoming = 0;
        }
    }

    private Sample sample(List<Progress> incoming) {
        double remaining = incoming.stream()
                .mapToDouble(progress -> 1 - progress.copiedFraction())
                .sum();
        return new Sample(clock.monotonicMillis(), receivedBytes(), remaining);
    }

    /** Whether any shard is copying or comparing partitions. */
    boolean isTransferring() {
        return Arrays.stream(reports).anyMatch(ShardReport::isTransferring);
    }

    TransferStatus transfers(@Nullable Ring ring) {
        List<Progress> incoming = incoming();
        List<Progress> retired = new ArrayList<>();
        for (ShardReport report : reports) {
            retired.addAll(report.activity().retired());
        }
        int pending = ring == null ? 0 : ring.ownership().movingCount();
        int completed = Math.max(0, peakIncoming - incoming.size());
        Sample current = sample(incoming);
        Sample oldest = samples.isEmpty() ? current : samples.getFirst();
        double seconds = (current.millis - oldest.millis) / 1000.0;
        long bytesPerSecond = seconds > 0 ? Math.round((current.bytes - oldest.bytes) / seconds) : 0;
        double progressed = oldest.remaining - current.remaining;
        long etaSeconds = progressed > 0 ? (long) Math.ceil(seconds / progressed * current.remaining) : -1;
        return new TransferStatus(
                pending,
                incoming,
                retired,
                completed,
                current.bytes - startBytes,
                bytesPerSecond,
                current.remaining == 0 ? 0 : etaSeconds);
    }

    private List<Progress> incoming() {
        List<Progress> all = new ArrayList<>();
        for (ShardReport report : reports) {
            all.addAll(report.activity().incoming());
        }
        return all;
    }

    private long receivedBytes() {
        return Arrays.stream(reports)
                .mapToLong(report -> report.activity().receivedBytes())
                .sum();
    }
}
