package io.gramme.node.store.storage.sim;

import io.gramme.node.base.runtime.Files;
import io.gramme.node.store.storage.log.SegmentFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Inspects the segment files of a data directory, independently of the code that reads them. */
public final class LogFiles {
    private static final ByteBuffer PACKED_MAGIC = ByteBuffer.wrap("GRMP".getBytes(StandardCharsets.US_ASCII));

    private LogFiles() {}

    /** The numbers of all segments, in ascending order. */
    public static List<Integer> all(Files files) {
        try {
            return SegmentFile.segments(files.list(SegmentFile.DIRECTORY));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static List<Integer> packed(Files files) {
        return all(files).stream().filter(segment -> isPacked(files, segment)).toList();
    }

    /** The segments that are not packed, except for the active one. */
    public static List<Integer> unpacked(Files files) {
        List<Integer> all = all(files);
        return all.subList(0, Math.max(0, all.size() - 1)).stream()
                .filter(segment -> !isPacked(files, segment))
                .toList();
    }

    private static boolean isPacked(Files files, int segment) {
        return PACKED_MAGIC.equals(read(files, segment, PACKED_MAGIC.remaining()));
    }

    /** The first bytes of a segment's file. */
    public static ByteBuffer read(Files files, int segment, int maxBytes) {
        try (Files.ReadFile file = files.open(SegmentFile.path(segment))) {
            return file.load(0, (int) Math.min(maxBytes, file.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The size of all segment files. */
    public static long bytes(Files files) {
        try {
            long bytes = 0;
            for (int segment : all(files)) {
                bytes += files.size(SegmentFile.path(segment));
            }
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
