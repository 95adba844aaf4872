package io.gramme.ring.codec;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.FeatureLevel;
import io.gramme.ring.KeyHash;
import io.gramme.ring.Member;
import io.gramme.ring.Members;
import io.gramme.ring.Ownership;
import io.gramme.ring.Partitions;
import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.Ring;
import io.gramme.ring.RingShape;
import io.gramme.ring.VoterGroup;
import java.util.Arrays;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Encodes and decodes rings.
 *
 * <p>Version 1: version byte; cluster id; hash name; log2(Q), N and zones in one byte each; epoch; next node index;
 * members; departed members; voters. Each partition then has its current replica set, its target replica set, and the
 * age of its last change relative to the epoch. The size is about 1 KiB plus 8 bytes per partition.
 *
 * <p>Version 2, from feature level 2: the version byte is followed by the level and a release that supports it.
 * Version 3, once strong keys are enabled, adds {@link FeatureLevel#strongSince} after them.
 *
 * <p>Version 4, once a region has been named or added, describes the home region as version 3 does. It continues with
 * the next region id; the home region's id, name, state and age of that state; the same for each other region, with its
 * N, zones and replica sets; and the region id of each member. A decoded ring is seen from the home region.
 */
public final class RingCodec {
    /** An upper bound on the size: 4096 members with the longest strings, and 4096 moving partitions. */
    public static final int MAX_BYTES = 8 << 20;

    private static final int MAX_HASH_NAME = 32;

    private RingCodec() {}

    public static byte[] encode(Ring ring) {
        ByteSink out = new ByteSink(4096);
        Region home = ring.regions().home();
        boolean plain = ring.regions().isPlain();
        if (plain) {
            Parts.putHead(out, ring.level());
        } else {
            Parts.putRegionsHead(out, ring.level());
        }
        Parts.putCluster(out, ring.shape().cluster());
        Parts.putText(out, ring.shape().hash());
        out.raw(ring.shape().partitions().bits());
        out.raw(home.replicas());
        out.raw(home.zones());
        Parts.putEpoch(out, ring.epoch());
        out.varint(ring.members().nextIndex());
        Parts.putMembers(out, ring.members().all());
        Parts.putDeparted(out, ring.members().departed());
        Parts.putGroup(out, ring.group());
        RegionParts.putOwnership(out, home.ownership(), ring.epoch());
        if (!plain) {
            RegionParts.putRegions(out, ring);
        }
        return out.toByteArray();
    }

    /** Decodes a ring, or returns a description of the error. */
    public static Decoded<Ring> decode(byte[] bytes) {
        return checked(bytes, (in, level) -> read(in, level, bytes[0] == Parts.REGIONS_VERSION), RingCodec::encode);
    }

    /**
     * The ring's hash for gossip, which distinguishes different rings with the same epoch. It encodes the whole ring,
     * so cache the result.
     */
    public static long hash(Ring ring) {
        return KeyHash.murmur3(encode(ring));
    }

    /** Decodes the bytes with a reader, and accepts them only if they are the canonical encoding of the result. */
    static <T> Decoded<T> checked(
            byte[] bytes,
            BiFunction<ByteReader<MalformedException>, FeatureLevel, T> reader,
            Function<T, byte[]> encoder) {
        if (bytes.length > MAX_BYTES) {
            return new Decoded.Invalid<>(bytes.length + " bytes, at most " + MAX_BYTES + " allowed");
        }
        try {
            ByteReader<MalformedException> in = new ByteReader<>(bytes, MalformedException::new);
            T value = reader.apply(in, Parts.head(in));
            in.end();
            return Arrays.equals(encoder.apply(value), bytes)
                    ? new Decoded.Valid<>(value)
                    : new Decoded.Invalid<>("the encoding is not canonical");
        } catch (MalformedException | IllegalArgumentException wrong) {
            return new Decoded.Invalid<>(String.valueOf(wrong.getMessage()));
        }
    }

    private static Ring read(ByteReader<MalformedException> in, FeatureLevel level, boolean hasRegions) {
        RingShape shape = readShape(in);
        Epoch epoch = Parts.epoch(in);
        int nextIndex = in.upTo(Member.MAX_INDICES);
        Members members = new Members(Parts.members(in), Parts.departed(in), nextIndex);
        VoterGroup group = Parts.group(in);
        Ownership ownership = RegionParts.ownership(in, shape.partitions().count(), epoch);
        if (!hasRegions) {
            return new Ring(shape, epoch, members, ownership, group, level);
        }
        Regions regions = RegionParts.regions(in, shape, ownership, epoch);
        return new Ring(shape, epoch, RegionParts.placed(in, members), ownership, group, level, regions);
    }

    static long changedAt(Epoch epoch, long age) {
        if (age >= epoch.packed()) {
            throw new MalformedException("a replica set is " + age + " epochs older than " + epoch);
        }
        return Epoch.unpack(epoch.packed() - age).packed();
    }

    private static RingShape readShape(ByteReader<MalformedException> in) {
        ClusterId cluster = Parts.cluster(in);
        String hash = in.text(MAX_HASH_NAME);
        int bits = in.upTo(Integer.numberOfTrailingZeros(Partitions.MAX));
        int replicas = in.upTo(RingShape.MAX_REPLICAS);
        int zones = in.upTo(RingShape.MAX_REPLICAS);
        return new RingShape(cluster, hash, new Partitions(1 << bits), replicas, zones);
    }
}
