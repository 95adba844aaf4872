package io.gramme.ring.codec;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import io.gramme.ring.codec.RingDelta.Point;
import io.gramme.ring.codec.RingDelta.ReplicaSetChange;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes ring deltas.
 *
 * <p>Version 1: version byte; cluster id; both epochs, each with its hash; next node index; members; departed members;
 * voters; number of changed partitions. Each changed partition has the gap to the previous one, both replica sets, and
 * the age of the change relative to the new epoch.
 *
 * <p>Version 2, from feature level 2: the version byte is followed by the level and a release that supports it.
 * Version 3, once strong keys are enabled, adds {@link FeatureLevel#strongSince} after them.
 */
public final class DeltaCodec {
    /** One byte each for the gap, two empty replica sets and the age. */
    private static final int MIN_ROW_BYTES = 4;

    private DeltaCodec() {}

    public static byte[] encode(RingDelta delta) {
        ByteSink out = new ByteSink(4096);
        Parts.putHead(out, delta.level());
        Parts.putCluster(out, delta.cluster());
        putPoint(out, delta.from());
        putPoint(out, delta.to());
        out.varint(delta.nextIndex());
        Parts.putMembers(out, delta.members());
        Parts.putDeparted(out, delta.departed());
        Parts.putGroup(out, delta.group());
        out.varint(delta.rows().size());
        int expected = 0;
        for (ReplicaSetChange row : delta.rows()) {
            out.varint(row.partition() - expected);
            Parts.putRow(out, row.current());
            Parts.putRow(out, row.target());
            out.varint(delta.to().epoch().packed() - row.changedAt());
            expected = row.partition() + 1;
        }
        return out.toByteArray();
    }

    /** Decodes a delta. Whether it matches a ring is checked only when it is applied. */
    public static Decoded<RingDelta> decode(byte[] bytes) {
        return RingCodec.checked(bytes, DeltaCodec::read, DeltaCodec::encode);
    }

    private static void putPoint(ByteSink out, Point point) {
        Parts.putEpoch(out, point.epoch());
        out.fixed64(point.hash());
    }

    private static Point point(ByteReader<MalformedException> in) {
        Epoch epoch = Parts.epoch(in);
        return new Point(epoch, in.fixed64());
    }

    private static RingDelta read(ByteReader<MalformedException> in, FeatureLevel level) {
        var cluster = Parts.cluster(in);
        Point from = point(in);
        Point to = point(in);
        int nextIndex = in.upTo(Member.MAX_INDICES);
        List<Member> members = Parts.members(in);
        var departed = Parts.departed(in);
        var group = Parts.group(in);
        return new RingDelta(cluster, from, to, members, departed, nextIndex, group, level, rows(in, to.epoch()));
    }

    private static List<ReplicaSetChange> rows(ByteReader<MalformedException> in, Epoch to) {
        int count = in.count(Partitions.MAX, MIN_ROW_BYTES);
        List<ReplicaSetChange> rows = new ArrayList<>(count);
        int partition = -1;
        for (int i = 0; i < count; i++) {
            partition += 1 + in.upTo(Partitions.MAX - 1);
            if (partition >= Partitions.MAX) {
                throw new MalformedException("partition " + partition);
            }
            rows.add(new ReplicaSetChange(
                    partition, Parts.row(in), Parts.row(in), RingCodec.changedAt(to, in.varint())));
        }
        return rows;
    }
}
