package io.gramme.node.replication.region;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.DurableCell;
import io.gramme.node.cluster.transport.RoundMessage.Lag;
import io.gramme.node.cluster.transport.RoundMessage.LagReport;
import io.gramme.ring.Epoch;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps the last reports of all members, including this node's own, across restarts. An older report only overstates
 * the lag, so the cell is written periodically and a damaged one is ignored. Confined to the control loop.
 *
 * <p>The format is a version byte and a count. Each report has its node index, its wall-clock time and a count, and
 * then for each region its id, the lag in milliseconds and whether it is bounded. All numbers are varints.
 */
public final class SavedReports {
    private static final int VERSION = 1;
    private static final int MIN_ENTRY_BYTES = 3;
    private static final long MAX_MILLIS = Long.MAX_VALUE / 8;

    private final byte[] stored;
    private final CellWriter cell;
    private boolean writing;

    /** @param stored the result of {@link #read} */
    public SavedReports(byte[] stored, CellWriter cell) {
        this.stored = stored;
        this.cell = cell;
    }

    /** Reads the cell; empty if it is missing or damaged. Blocks. */
    public static byte[] read(DurableCell cell) throws IOException {
        try {
            return cell.read().orElse(new byte[0]);
        } catch (DurableCell.DamagedCell e) {
            return new byte[0];
        }
    }

    /** Returns the reports that the previous process saved, by node index. */
    Map<Integer, NodeReport> load(Clock clock) {
        try {
            return decode(stored, clock.monotonicMillis(), clock.wallMillis());
        } catch (IOException e) {
            return Map.of();
        }
    }

    /** Saves the reports, unless the previous write is still in progress. */
    void save(Map<Integer, NodeReport> reports) {
        if (!writing) {
            writing = true;
            cell.write(encode(reports), () -> writing = false);
        }
    }

    static byte[] encode(Map<Integer, NodeReport> reports) {
        ByteSink sink = new ByteSink(256).fixed8(VERSION).varint(reports.size());
        new TreeMap<>(reports).forEach((node, nodeReport) -> {
            sink.varint(node).varint(Math.max(0, nodeReport.polledWallMillis()));
            sink.varint(nodeReport.report().lags().size());
            nodeReport
                    .report()
                    .lags()
                    .forEach(lag ->
                            sink.varint(lag.region()).varint(lag.millis()).varint(lag.bounded() ? 1 : 0));
        });
        return sink.toByteArray();
    }

    static Map<Integer, NodeReport> decode(byte[] bytes, long nowMillis, long wallMillis) throws IOException {
        ByteReader<IOException> reader = new ByteReader<>(bytes, IOException::new);
        if (reader.fixed8() != VERSION) {
            throw new IOException("unknown version of the saved lag reports");
        }
        Map<Integer, NodeReport> reports = new TreeMap<>();
        for (int remaining = reader.readCount(Member.MAX_INDICES, MIN_ENTRY_BYTES); remaining > 0; remaining--) {
            int node = reader.boundedInt(Member.MAX_INDICES - 1);
            long polledWallMillis = reader.varint(MAX_MILLIS);
            List<Lag> lags = new ArrayList<>();
            for (int regions = reader.readCount(Regions.MAX, MIN_ENTRY_BYTES); regions > 0; regions--) {
                lags.add(new Lag(
                        reader.boundedInt(Region.MAX_IDS - 1),
                        reader.varint(MAX_MILLIS),
                        reader.boundedInt(1) == 1,
                        new BitSet()));
            }
            LagReport report = new LagReport(Epoch.NONE, 0, false, lags);
            reports.put(
                    node,
                    new NodeReport(
                            report, nowMillis - Math.max(0, wallMillis - polledWallMillis), polledWallMillis, -1));
        }
        reader.requireEnd();
        return reports;
    }
}
