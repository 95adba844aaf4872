package io.gramme.node.cluster.buckets;

import io.gramme.node.cluster.buckets.BucketSettings.Siblings;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes bucket settings for the disk and the wire. The format is big-endian: version (1 byte), count (4); then per
 * bucket the name (1-byte length), both timestamps (8 each), {@code siblings} (1: 0 unset, 1 keep, 2 lww), a mask of
 * the settings that are set (2), and those settings in the order of {@link BucketSettings}: four counts (4 each),
 * sloppy (1), ttl (8), requireContext (1), maxValueBytes (4), from feature level 3 availability and
 * latencyMillis (4 each), and from level 4 expiryEvents (1), readRegions and writeRegions (1 each: 1 local, 2
 * majority, 3 each).
 *
 * <p>In version 2, from level 5, each bucket ends with a mask of the settings that are newer than its first timestamp
 * (2), and their timestamps (8 each). It is written only if there is such a setting, so equal maps have equal bytes.
 * Likewise, version 3 is written only if a bucket has had a policy, and adds a {@link PolicyEntry} to each.
 */
final class BucketCodec {
    /** Maximum number of buckets with settings. */
    static final int MAX_BUCKETS = 10_000;

    private static final byte BUCKET_TIMESTAMP_FORMAT = 1;
    private static final byte SETTING_TIMESTAMP_FORMAT = 2;
    private static final byte POLICY_FORMAT = 3;
    private static final int KEEP = 1;
    private static final int LWW = 2;
    private static final int MERGE = 3;

    /** In the order of their codes, from 1. Must never be reordered. */
    private static final List<RegionQuorum> REGION_QUORUMS =
            List.of(RegionQuorum.LOCAL, RegionQuorum.MAJORITY, RegionQuorum.EACH);

    private BucketCodec() {}

    static byte[] encode(SortedMap<BucketName, BucketEntry> entries) {
        boolean withPolicies =
                entries.values().stream().anyMatch(entry -> !entry.policy().equals(PolicyEntry.EMPTY));
        boolean perSetting = withPolicies
                || entries.values().stream().anyMatch(entry -> entry.oldestTimestamp() != entry.newestTimestamp());
        return bytes(out -> {
            out.writeByte(
                    withPolicies ? POLICY_FORMAT : perSetting ? SETTING_TIMESTAMP_FORMAT : BUCKET_TIMESTAMP_FORMAT);
            out.writeInt(entries.size());
            for (Map.Entry<BucketName, BucketEntry> bucket : entries.entrySet()) {
                byte[] name = bucket.getKey().bytes();
                out.writeByte(name.length);
                out.write(name);
                BucketEntry entry = bucket.getValue();
                out.writeLong(entry.oldestTimestamp());
                out.writeLong(entry.siblingsTimestamp());
                Siblings siblings = entry.siblings();
                out.writeByte(
                        siblings == null
                                ? 0
                                : switch (siblings) {
                                    case KEEP -> KEEP;
                                    case LWW -> LWW;
                                    case MERGE -> MERGE;
                                });
                write(out, entry.settings());
                if (perSetting) {
                    writeNewerTimestamps(out, entry);
                }
                if (withPolicies) {
                    entry.policy().write(out);
                }
            }
        });
    }

    /** Encodes one value, to break ties between equal timestamps. An unset one is empty. */
    static byte[] encodeValue(BucketSetting setting, BucketSettings settings) {
        return bytes(out -> writeValue(out, setting.valueIn(settings)));
    }

    /** Throws {@link IllegalArgumentException} if the bytes are malformed. */
    static SortedMap<BucketName, BucketEntry> decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readUnsignedByte();
            int count = in.readInt();
            if (version < BUCKET_TIMESTAMP_FORMAT || version > POLICY_FORMAT || count < 0 || count > MAX_BUCKETS) {
                throw new IllegalArgumentException(
                        "cannot decode " + count + " bucket settings in format version " + version);
            }
            SortedMap<BucketName, BucketEntry> entries = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                BucketName name = new BucketName(in.readNBytes(in.readUnsignedByte()));
                long timestamp = in.readLong();
                long siblingsTimestamp = in.readLong();
                Siblings siblings = siblings(in.readUnsignedByte());
                BucketEntry entry = new BucketEntry(timestamp, read(in), siblingsTimestamp, siblings);
                entry = version >= SETTING_TIMESTAMP_FORMAT ? readNewerTimestamps(in, entry) : entry;
                entries.put(name, version == POLICY_FORMAT ? entry.with(PolicyEntry.read(in)) : entry);
            }
            return entries;
        } catch (IOException e) {
            throw new IllegalArgumentException("truncated bucket settings", e);
        }
    }

    private static @Nullable Siblings siblings(int code) {
        return switch (code) {
            case 0 -> null;
            case KEEP -> Siblings.KEEP;
            case LWW -> Siblings.LWW;
            case MERGE -> Siblings.MERGE;
            default -> throw new IllegalArgumentException("unknown siblings code " + code);
        };
    }

    private static void writeNewerTimestamps(DataOutputStream out, BucketEntry entry) throws IOException {
        long oldest = entry.oldestTimestamp();
        Set<BucketSetting> newer = BucketSetting.matching(setting -> entry.timestamp(setting) > oldest);
        writeMask(out, newer);
        for (BucketSetting setting : newer) {
            out.writeLong(entry.timestamp(setting));
        }
    }

    private static BucketEntry readNewerTimestamps(DataInputStream in, BucketEntry entry) throws IOException {
        Map<BucketSetting, Long> timestamps = new EnumMap<>(entry.timestamps());
        int mask = in.readUnsignedShort();
        int bit = 0;
        for (BucketSetting setting : BucketSetting.ALL) {
            if (isSet(mask, bit++)) {
                timestamps.put(setting, in.readLong());
            }
        }
        return new BucketEntry(timestamps, entry.settings(), entry.siblingsTimestamp(), entry.siblings());
    }

    private static void writeMask(DataOutputStream out, Set<BucketSetting> included) throws IOException {
        int mask = 0;
        int bit = 1;
        for (BucketSetting setting : BucketSetting.ALL) {
            mask |= included.contains(setting) ? bit : 0;
            bit <<= 1;
        }
        out.writeShort(mask);
    }

    private static void write(DataOutputStream out, BucketSettings settings) throws IOException {
        writeMask(out, BucketSetting.matching(setting -> setting.valueIn(settings) != null));
        for (BucketSetting setting : BucketSetting.ALL) {
            writeValue(out, setting.valueIn(settings));
        }
    }

    private static void writeValue(DataOutputStream out, @Nullable Object value) throws IOException {
        if (value instanceof Integer number) {
            out.writeInt(number);
        } else if (value instanceof Long number) {
            out.writeLong(number);
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (value instanceof RegionQuorum regions) {
            out.writeByte(REGION_QUORUMS.indexOf(regions) + 1);
        }
    }

    private static BucketSettings read(DataInputStream in) throws IOException {
        int mask = in.readUnsignedShort();
        Integer r = isSet(mask, 0) ? in.readInt() : null;
        Integer w = isSet(mask, 1) ? in.readInt() : null;
        Integer pr = isSet(mask, 2) ? in.readInt() : null;
        Integer pw = isSet(mask, 3) ? in.readInt() : null;
        Boolean sloppy = isSet(mask, 4) ? in.readBoolean() : null;
        Long ttl = isSet(mask, 5) ? in.readLong() : null;
        Boolean requireContext = isSet(mask, 6) ? in.readBoolean() : null;
        Integer maxValueBytes = isSet(mask, 7) ? in.readInt() : null;
        Integer availability = isSet(mask, 8) ? in.readInt() : null;
        Integer latencyMillis = isSet(mask, 9) ? in.readInt() : null;
        Boolean expiryEvents = isSet(mask, 10) ? in.readBoolean() : null;
        RegionQuorum readRegions = isSet(mask, 11) ? regions(in.readUnsignedByte()) : null;
        RegionQuorum writeRegions = isSet(mask, 12) ? regions(in.readUnsignedByte()) : null;
        return new BucketSettings(
                r,
                w,
                pr,
                pw,
                sloppy,
                null,
                ttl,
                requireContext,
                maxValueBytes,
                availability,
                latencyMillis,
                expiryEvents,
                readRegions,
                writeRegions,
                BucketPolicy.NONE);
    }

    private static RegionQuorum regions(int code) {
        if (code < 1 || code > REGION_QUORUMS.size()) {
            throw new IllegalArgumentException("unknown regions code " + code);
        }
        return REGION_QUORUMS.get(code - 1);
    }

    private static boolean isSet(int mask, int bit) {
        return (mask & 1 << bit) != 0;
    }

    private interface Encoder {
        void writeTo(DataOutputStream out) throws IOException;
    }

    private static byte[] bytes(Encoder encoder) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            encoder.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
