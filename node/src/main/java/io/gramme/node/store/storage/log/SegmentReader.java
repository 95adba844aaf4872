package io.gramme.node.store.storage.log;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.IndexEntry;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.LoadedRanges;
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
public final class SegmentReader {
    private static final int BUFFER_BYTES = 64 << 10;

    private final ByteBuffer readBuffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final CRC32C crc = new CRC32C();
    private Files.@Nullable ReadFile[] files = new Files.ReadFile[16];
    private int firstSegment = 1;
    private LoadedRanges loadedRanges = LoadedRanges.NONE;

    /** Makes a segment available for reading, or replaces its file. */
    public void add(int segment, Files.ReadFile file) {
        int index = segment - firstSegment;
        if (index >= files.length) {
            int dropped = 0;
            while (dropped < files.length && files[dropped] == null) {
                dropped++;
            }
            files = Arrays.copyOfRange(files, dropped, dropped + Math.max(files.length, 2 * (index - dropped + 1)));
            firstSegment += dropped;
            index -= dropped;
        }
        files[index] = file;
    }

    /** Removes a segment. The caller closes the file once every shard has dropped it. */
    public void drop(int segment) {
        int index = segment - firstSegment;
        if (index >= 0 && index < files.length) {
            files[index] = null;
        }
    }

    private Files.@Nullable ReadFile file(int segment) {
        int index = segment - firstSegment;
        return index >= 0 && index < files.length ? files[index] : null;
    }

    /** Makes this reader consult the ranges before it reads a file. */
    public void readThrough(LoadedRanges ranges) {
        loadedRanges = ranges;
    }

    /**
     * The record that an index entry points to.
     *
     * @param into receives the payload if it fits; otherwise the payload gets a new array
     */
    public ReadOutcome read(IndexEntry entry, KeySpace space, Key key, byte @Nullable [] into) {
        Files.ReadFile file = file(entry.segment());
        if (file == null) {
            return unreadable(entry, "the segment is missing");
        }
        int maxBytes = entry.length() + FrameFormat.SOURCE_BYTES;
        ByteBuffer buffer;
        try {
            buffer = loadedRanges.find(file, entry.offset(), maxBytes, false);
            if (buffer == null) {
                buffer = maxBytes <= BUFFER_BYTES ? readBuffer : ByteBuffer.allocate(maxBytes);
                file.read(entry.offset(), buffer.clear().limit(maxBytes));
                buffer.flip();
            }
        } catch (IOException e) {
            return new Unreadable(
                    describe(entry, String.valueOf(e.getMessage())), e instanceof PackedSegment.CorruptException);
        }
        if (!Frame.isValid(buffer, 0, crc)) {
            return new Unreadable(describe(entry, "the checksum is wrong"), true);
        }
        FrameType type = FrameType.of(buffer.get(8));
        int frameBytes = FrameFormat.HEADER_BYTES + buffer.getInt(0);
        int keyOffset = FrameFormat.HEADER_BYTES + (type.isMoved() ? FrameFormat.SOURCE_BYTES : 0);
        if (!type.hasRecord() || !matchesKey(buffer, keyOffset, frameBytes, space, key)) {
            return unreadable(entry, "the frame does not hold this key's record");
        }
        buffer.limit(frameBytes).position(keyOffset + FrameFormat.keyBytes(key));
        var header = FrameFormat.getHeader(buffer);
        int payloadBytes = buffer.remaining();
        if (into != null && payloadBytes <= into.length) {
            buffer.get(into, 0, payloadBytes);
            return new Copied(header, payloadBytes);
        }
        byte[] payload = new byte[payloadBytes];
        buffer.get(payload);
        return new Found(new Entry(header, payload));
    }

    private static boolean matchesKey(ByteBuffer buffer, int keyOffset, int frameBytes, KeySpace space, Key key) {
        byte[] bucket = key.bucketField();
        byte[] name = key.nameField();
        if (keyOffset + FrameFormat.keyBytes(key) + FrameFormat.RECORD_HEADER_BYTES > frameBytes
                || buffer.get(keyOffset) != (byte) space.code()
                || buffer.get(keyOffset + 1) != (byte) bucket.length
                || buffer.getShort(keyOffset + 2) != (short) name.length) {
            return false;
        }
        int bucketOffset = keyOffset + FrameFormat.KEY_LENGTHS_BYTES;
        return matchesAt(buffer, bucketOffset, bucket) && matchesAt(buffer, bucketOffset + bucket.length, name);
    }

    private static boolean matchesAt(ByteBuffer buffer, int offset, byte[] expected) {
        for (int i = 0; i < expected.length; i++) {
            if (buffer.get(offset + i) != expected[i]) {
                return false;
            }
        }
        return true;
    }

    private static Unreadable unreadable(IndexEntry entry, String reason) {
        return new Unreadable(describe(entry, reason));
    }

    private static String describe(IndexEntry entry, String reason) {
        return "record at " + LogPosition.format(LogPosition.of(entry.segment(), entry.offset())) + ": " + reason;
    }
}
