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

    private static final int MAX_HASH_NAME_LENGTH = 32;

    private RingCodec() {}

    public static byte[] encode(Ring ring) {
        ByteSink out = new ByteSink(4096);
        Region home = ring.regions().home();
        boolean isSingleDefault = ring.regions().isSingleDefault();
        if (isSingleDefault) {
            ElementCodec.putHeader(out, ring.level());
        } else {
            ElementCodec.putRegionsHeader(out, ring.level());
        }
        ElementCodec.putCluster(out, ring.shape().cluster());
        ElementCodec.putText(out, ring.shape().hash());
        out.fixed8(ring.shape().partitions().bits());
        out.fixed8(home.replicas());
        out.fixed8(home.zones());
        ElementCodec.putEpoch(out, ring.epoch());
        out.varint(ring.members().nextIndex());
        ElementCodec.putMembers(out, ring.members().all());
        ElementCodec.putDeparted(out, ring.members().departed());
        ElementCodec.putVoters(out, ring.voters());
        RegionCodec.putOwnership(out, home.ownership(), ring.epoch());
        if (!isSingleDefault) {
            RegionCodec.putRegions(out, ring);
        }
        return out.toByteArray();
    }

    /** Decodes a ring, or returns a description of the error. */
    public static Decoded<Ring> decode(byte[] bytes) {
        return decodeCanonical(
                bytes, (in, level) -> read(in, level, bytes[0] == ElementCodec.REGIONS_VERSION), RingCodec::encode);
    }

    /**
     * The ring's hash for gossip, which distinguishes different rings with the same epoch. It encodes the whole ring,
     * so cache the result.
     */
    public static long hash(Ring ring) {
        return KeyHash.murmur3(encode(ring));
    }

    /** Decodes the bytes with a reader, and accepts them only if they are the canonical encoding of the result. */
    static <T> Decoded<T> decodeCanonical(
            byte[] bytes,
            BiFunction<ByteReader<MalformedException>, FeatureLevel, T> reader,
            Function<T, byte[]> encoder) {
        if (bytes.length > MAX_BYTES) {
            return new Decoded.Invalid<>(bytes.length + " bytes, at most " + MAX_BYTES + " allowed");
        }
        try {
            ByteReader<MalformedException> in = new ByteReader<>(bytes, MalformedException::new);
            T value = reader.apply(in, ElementCodec.readHeader(in));
            in.requireEnd();
            return Arrays.equals(encoder.apply(value), bytes)
                    ? new Decoded.Valid<>(value)
                    : new Decoded.Invalid<>("the encoding is not canonical");
        } catch (MalformedException | IllegalArgumentException e) {
            return new Decoded.Invalid<>(String.valueOf(e.getMessage()));
        }
    }

    private static Ring read(ByteReader<MalformedException> in, FeatureLevel level, boolean hasRegions) {
        RingShape shape = readShape(in);
        Epoch epoch = ElementCodec.readEpoch(in);
        int nextIndex = in.boundedInt(Member.MAX_INDICES);
        Members members = new Members(ElementCodec.readMembers(in), ElementCodec.readDeparted(in), nextIndex);
        VoterGroup group = ElementCodec.readVoters(in);
        Ownership ownership = RegionCodec.readOwnership(in, shape.partitions().count(), epoch);
        if (!hasRegions) {
            return new Ring(shape, epoch, members, ownership, group, level);
        }
        Regions regions = RegionCodec.readRegions(in, shape, ownership, epoch);
        return new Ring(shape, epoch, RegionCodec.readMemberRegions(in, members), ownership, group, level, regions);
    }

    static long changedAtFromAge(Epoch epoch, long age) {
        if (age >= epoch.packed()) {
            throw new MalformedException("a replica set is " + age + " epochs older than " + epoch);
        }
        return Epoch.unpack(epoch.packed() - age).packed();
    }

    private static RingShape readShape(ByteReader<MalformedException> in) {
        ClusterId cluster = ElementCodec.readCluster(in);
        String hash = in.text(MAX_HASH_NAME_LENGTH);
        int bits = in.boundedInt(Integer.numberOfTrailingZeros(Partitions.MAX));
        int replicas = in.boundedInt(RingShape.MAX_REPLICAS);
        int zones = in.boundedInt(RingShape.MAX_REPLICAS);
        return new RingShape(cluster, hash, new Partitions(1 << bits), replicas, zones);
    }
}
