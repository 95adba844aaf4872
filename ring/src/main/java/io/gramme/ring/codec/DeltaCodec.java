package io.gramme.ring.codec;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.Member;
import io.gramme.ring.Partitions;
import io.gramme.ring.codec.RingDelta.ReplicaSetChange;
import io.gramme.ring.codec.RingDelta.Version;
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
    private static final int MIN_CHANGE_BYTES = 4;

    private DeltaCodec() {}

    public static byte[] encode(RingDelta delta) {
        ByteSink out = new ByteSink(4096);
        ElementCodec.putHeader(out, delta.level());
        ElementCodec.putCluster(out, delta.cluster());
        putVersion(out, delta.from());
        putVersion(out, delta.to());
        out.varint(delta.nextIndex());
        ElementCodec.putMembers(out, delta.members());
        ElementCodec.putDeparted(out, delta.departed());
        ElementCodec.putVoters(out, delta.voters());
        out.varint(delta.changes().size());
        int nextPartition = 0;
        for (ReplicaSetChange change : delta.changes()) {
            out.varint(change.partition() - nextPartition);
            ElementCodec.putReplicaSet(out, change.current());
            ElementCodec.putReplicaSet(out, change.target());
            out.varint(delta.to().epoch().packed() - change.changedAt());
            nextPartition = change.partition() + 1;
        }
        return out.toByteArray();
    }

    /** Decodes a delta. Whether it matches a ring is checked only when it is applied. */
    public static Decoded<RingDelta> decode(byte[] bytes) {
        return RingCodec.decodeCanonical(bytes, DeltaCodec::read, DeltaCodec::encode);
    }

    private static void putVersion(ByteSink out, Version version) {
        ElementCodec.putEpoch(out, version.epoch());
        out.fixed64(version.hash());
    }

    private static Version readVersion(ByteReader<MalformedException> in) {
        Epoch epoch = ElementCodec.readEpoch(in);
        return new Version(epoch, in.fixed64());
    }

    private static RingDelta read(ByteReader<MalformedException> in, FeatureLevel level) {
        var cluster = ElementCodec.readCluster(in);
        Version from = readVersion(in);
        Version to = readVersion(in);
        int nextIndex = in.boundedInt(Member.MAX_INDICES);
        List<Member> members = ElementCodec.readMembers(in);
        var departed = ElementCodec.readDeparted(in);
        var group = ElementCodec.readVoters(in);
        return new RingDelta(
                cluster, from, to, members, departed, nextIndex, group, level, readChanges(in, to.epoch()));
    }

    private static List<ReplicaSetChange> readChanges(ByteReader<MalformedException> in, Epoch to) {
        int count = in.readCount(Partitions.MAX, MIN_CHANGE_BYTES);
        List<ReplicaSetChange> changes = new ArrayList<>(count);
        int partition = -1;
        for (int i = 0; i < count; i++) {
            partition += 1 + in.boundedInt(Partitions.MAX - 1);
            if (partition >= Partitions.MAX) {
                throw new MalformedException("partition " + partition);
            }
            changes.add(new ReplicaSetChange(
                    partition,
                    ElementCodec.readReplicaSet(in),
                    ElementCodec.readReplicaSet(in),
                    RingCodec.changedAtFromAge(to, in.varint())));
        }
        return changes;
    }
}
