package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.FileRange;
import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.Space;
import io.gramme.node.store.storage.Storage.Copied;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.node.store.storage.Storage.Found;
import io.gramme.node.store.storage.Storage.ReadOutcome;
import io.gramme.node.store.storage.Storage.Unreadable;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Reads single records from segments through the page cache. A record is returned only if its frame's checksum, type
 * and key are correct; otherwise it is reported as unreadable, never as absent.
 *
 * <p>Each shard has its own instance and buffer, confined to its event loop. The files are shared.
 */
public final class SegmentReads {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ByteBuffer reused = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final CRC32C crc = new CRC32C();
    private Files.@Nullable ReadFile[] files = new Files.ReadFile[16];
    private int base = 1;

    /** Makes a segment available for reading. */
    public void add(int segment, Files.ReadFile file) {
        int at = segment - base;
        if (at >= files.length) {
            int dead = 0;
            while (dead < files.length && files[dead] == null) {
                dead++;
            }
            files = Arrays.copyOfRange(files, dead, dead + Math.max(files.length, 2 * (at - dead + 1)));
            base += dead;
            at -= dead;
        }
        files[at] = file;
    }

    /** Forgets a segment. The caller closes the file once every shard has dropped it. */
    public void drop(int segment) {
        int at = segment - base;
        if (at >= 0 && at < files.length) {
            files[at] = null;
        }
    }

    private Files.@Nullable ReadFile file(int segment) {
        int at = segment - base;
        return at >= 0 && at < files.length ? files[at] : null;
    }

    /** The range that {@link #read} needs if it is not in the page cache; otherwise {@code null}. */
    public @Nullable FileRange uncached(IndexEntry entry) {
        Files.ReadFile file = file(entry.segment());
        return file == null
                ? null
                : FileRange.ifUncached(file, entry.offset(), entry.length() + FrameFormat.SOURCE_BYTES);
    }

    /**
     * The record that an index entry points to.
     *
     * @param into receives the payload if it fits; otherwise the payload gets a new array
     */
    public ReadOutcome read(IndexEntry entry, Space space, Key key, byte @Nullable [] into) {
        Files.ReadFile file = file(entry.segment());
        if (file == null) {
            return unreadable(entry, "the segment is missing");
        }
        int maxBytes = entry.length() + FrameFormat.SOURCE_BYTES;
        ByteBuffer buffer = maxBytes <= BUFFER_BYTES ? reused : ByteBuffer.allocate(maxBytes);
        try {
            buffer.clear().limit(maxBytes);
            file.read(entry.offset(), buffer);
            buffer.flip();
        } catch (IOException fault) {
            return unreadable(entry, String.valueOf(fault.getMessage()));
        }
        if (!Frame.valid(buffer, 0, crc)) {
            return new Unreadable(describe(entry, "the checksum is wrong"), true);
        }
        FrameType type = FrameType.of(buffer.get(8));
        int frameBytes = FrameFormat.HEADER_BYTES + buffer.getInt(0);
        int keyAt = FrameFormat.HEADER_BYTES + (type.isMoved() ? FrameFormat.SOURCE_BYTES : 0);
        if (!type.hasRecord() || !sameKey(buffer, keyAt, frameBytes, space, key)) {
            return unreadable(entry, "the frame does not hold this key's record");
        }
        buffer.limit(frameBytes).position(keyAt + FrameFormat.keyBytes(key));
        var header = FrameFormat.header(buffer);
        int payloadBytes = buffer.remaining();
        if (into != null && payloadBytes <= into.length) {
            buffer.get(into, 0, payloadBytes);
            return new Copied(header, payloadBytes);
        }
        byte[] payload = new byte[payloadBytes];
        buffer.get(payload);
        return new Found(new Entry(header, payload));
    }

    private static boolean sameKey(ByteBuffer buffer, int at, int frameBytes, Space space, Key key) {
        byte[] bucket = key.bucketField();
        byte[] name = key.nameField();
        if (at + FrameFormat.keyBytes(key) + FrameFormat.RECORD_HEADER_BYTES > frameBytes
                || buffer.get(at) != (byte) space.code()
                || buffer.get(at + 1) != (byte) bucket.length
                || buffer.getShort(at + 2) != (short) name.length) {
            return false;
        }
        int bucketAt = at + FrameFormat.KEY_LENGTHS_BYTES;
        return isAt(buffer, bucketAt, bucket) && isAt(buffer, bucketAt + bucket.length, name);
    }

    private static boolean isAt(ByteBuffer buffer, int at, byte[] expected) {
        for (int i = 0; i < expected.length; i++) {
            if (buffer.get(at + i) != expected[i]) {
                return false;
            }
        }
        return true;
    }

    private static Unreadable unreadable(IndexEntry entry, String reason) {
        return new Unreadable(describe(entry, reason));
    }

    private static String describe(IndexEntry entry, String reason) {
        return "record at " + LogPosition.text(LogPosition.of(entry.segment(), entry.offset())) + ": " + reason;
    }
}
