package io.gramme.node.cluster.access;

import io.gramme.node.base.config.GrammeConfig.Permission;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Encodes access tokens for the disk and the wire. The format is big-endian: version (1 byte), count (4); then per
 * token the hash (32), name, permissions (1: one bit each, see {@link #bit}), number of buckets (1) and their names,
 * requests and bytes per second (8 each), creator, and the times of creation, expiry and revocation (8 each). A string
 * is its length (1) followed by UTF-8.
 */
final class AccessTokenCodec {
    private static final byte VERSION = 1;
    private static final int MAX_TEXT_LENGTH = 255;
    /** A bit beside those of the permissions, from feature level 7. */
    private static final int CHARGES_WORK = 16;

    private AccessTokenCodec() {}

    static byte[] encode(SortedMap<AccessTokenHash, AccessTokenEntry> entries) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeInt(entries.size());
            for (Map.Entry<AccessTokenHash, AccessTokenEntry> entry : entries.entrySet()) {
                out.write(entry.getKey().bytes());
                write(out, entry.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, AccessTokenEntry entry) throws IOException {
        AccessTokenSpec spec = entry.spec();
        text(out, spec.name());
        int mask = spec.chargesWork() ? CHARGES_WORK : 0;
        for (Permission permission : spec.permissions()) {
            mask |= bit(permission);
        }
        out.writeByte(mask);
        out.writeByte(spec.buckets().size());
        for (String bucket : spec.buckets()) {
            text(out, bucket);
        }
        out.writeLong(spec.requestsPerSecond());
        out.writeLong(spec.bytesPerSecond());
        text(out, entry.createdBy());
        out.writeLong(entry.createdTimestamp());
        out.writeLong(entry.expiresMillis());
        out.writeLong(entry.revokedTimestamp());
    }

    private static void text(DataOutputStream out, String text) throws IOException {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        if (utf8.length > MAX_TEXT_LENGTH) {
            throw new IllegalArgumentException("string too long: " + utf8.length + " bytes");
        }
        out.writeByte(utf8.length);
        out.write(utf8);
    }

    private static int bit(Permission permission) {
        return switch (permission) {
            case READ -> 1;
            case WRITE -> 2;
            case ADMIN -> 4;
            case BACKUP -> 8;
        };
    }

    /** Throws {@link IllegalArgumentException} if the bytes are malformed. */
    static SortedMap<AccessTokenHash, AccessTokenEntry> decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readUnsignedByte();
            int count = in.readInt();
            if (version != VERSION || count < 0 || count > AccessTokenRules.MAX_ENTRIES) {
                throw new IllegalArgumentException("cannot decode " + count + " tokens in format version " + version);
            }
            SortedMap<AccessTokenHash, AccessTokenEntry> entries = new TreeMap<>();
            for (int i = 0; i < count; i++) {
                entries.put(new AccessTokenHash(in.readNBytes(AccessTokenHash.BYTES)), read(in));
            }
            return entries;
        } catch (IOException e) {
            throw new IllegalArgumentException("truncated token list", e);
        }
    }

    private static AccessTokenEntry read(DataInputStream in) throws IOException {
        String name = text(in);
        int mask = in.readUnsignedByte();
        Set<Permission> permissions = EnumSet.noneOf(Permission.class);
        for (Permission permission : Permission.values()) {
            if ((mask & bit(permission)) != 0) {
                permissions.add(permission);
            }
        }
        List<String> buckets = new ArrayList<>();
        for (int remaining = in.readUnsignedByte(); remaining > 0; remaining--) {
            buckets.add(text(in));
        }
        AccessTokenSpec spec = new AccessTokenSpec(
                name, permissions, buckets, in.readLong(), in.readLong(), (mask & CHARGES_WORK) != 0);
        return new AccessTokenEntry(spec, text(in), in.readLong(), in.readLong(), in.readLong());
    }

    private static String text(DataInputStream in) throws IOException {
        int length = in.readUnsignedByte();
        byte[] utf8 = in.readNBytes(length);
        if (utf8.length < length) {
            throw new IOException("truncated string");
        }
        return new String(utf8, StandardCharsets.UTF_8);
    }
}
