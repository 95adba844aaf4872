package io.gramme.spring.session;

import io.gramme.client.Codec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The binary format of a session: a version byte, then the fields in order. Numbers are written by
 * {@link DataOutputStream}; strings and values are length-prefixed. A format version must never change, because two
 * releases of an application serve the same session during a deployment. The last fields, the longest timeout and
 * the index receipt, are optional. Older readers ignore them, and drop them when they write.
 */
final class SessionFormat implements Codec<StoredSession> {
    private static final int VERSION = 1;
    private static final int REMOVED_LENGTH = -1;

    @Override
    public byte[] encode(StoredSession session) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(512);
        try {
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeByte(VERSION);
            out.writeLong(session.created());
            out.writeLong(session.accessed());
            out.writeBoolean(session.over());
            write(out, session.secret());
            write(out, session.timeout());
            out.writeInt(session.attributes().size());
            for (Map.Entry<String, LwwEntry> attribute : session.attributes().entrySet()) {
                write(out, attribute.getKey().getBytes(StandardCharsets.UTF_8));
                write(out, attribute.getValue());
            }
            PrincipalIndexEntry receipt = session.receipt();
            if (receipt != null || session.longestSeconds() > StoredSession.idleLimitSeconds(session.timeout())) {
                out.writeLong(session.longestSeconds());
            }
            if (receipt != null) {
                write(out, receipt.collection().getBytes(StandardCharsets.UTF_8));
                out.writeLong(receipt.until());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    private static void write(DataOutputStream out, LwwEntry entry) throws IOException {
        out.writeLong(entry.stamp());
        write(out, entry.value());
    }

    private static void write(DataOutputStream out, byte @Nullable [] value) throws IOException {
        out.writeInt(value == null ? REMOVED_LENGTH : value.length);
        if (value != null) {
            out.write(value);
        }
    }

    @Override
    public StoredSession decode(byte[] bytes, String contentType) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
            int version = in.readUnsignedByte();
            if (version != VERSION) {
                throw new IOException(
                        "unsupported session format " + version + "; this release supports format " + VERSION);
            }
            long created = in.readLong();
            long accessed = in.readLong();
            boolean ended = in.readBoolean();
            LwwEntry secret = readEntry(in);
            LwwEntry timeout = readEntry(in);
            Map<String, LwwEntry> attributes = new TreeMap<>();
            for (int remaining = in.readInt(); remaining > 0; remaining--) {
                attributes.put(readText(in), readEntry(in));
            }
            long longestSeconds = in.available() > 0 ? in.readLong() : 0;
            PrincipalIndexEntry receipt =
                    in.available() > 0 ? new PrincipalIndexEntry(readText(in), in.readLong()) : null;
            return new StoredSession(created, accessed, ended, secret, timeout, attributes, longestSeconds, receipt);
        } catch (IOException e) {
            throw new UncheckedIOException("the stored value is not a valid session: " + e, e);
        }
    }

    private static String readText(DataInputStream in) throws IOException {
        byte[] bytes = readValue(in);
        return bytes == null ? "" : new String(bytes, StandardCharsets.UTF_8);
    }

    private static LwwEntry readEntry(DataInputStream in) throws IOException {
        return new LwwEntry(in.readLong(), readValue(in));
    }

    private static byte @Nullable [] readValue(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length == REMOVED_LENGTH) {
            return null;
        }
        if (length < 0 || length > in.available()) {
            throw new IOException("a value of " + length + " bytes, but only " + in.available() + " are left");
        }
        return in.readNBytes(length);
    }

    @Override
    public String contentType() {
        return "application/x-gramme-session";
    }
}
