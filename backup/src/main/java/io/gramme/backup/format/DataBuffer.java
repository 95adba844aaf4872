package io.gramme.backup.format;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The content of a data object before it is stored. A block has one entry per line, and a line {@code @MILLIS} gives
 * the time of the entries after it. Not thread-safe.
 */
public final class DataBuffer {
    private static final byte TIME = '@';

    private final SortedMap<Integer, ByteArrayOutputStream> blocks = new TreeMap<>();
    private final long[] times = new long[DataObject.SLOTS];
    private long size;

    /** @param atMillis positive, and never less than the time of an earlier entry */
    public void add(long atMillis, Entry entry) {
        int slot = DataObject.slotOf(entry.key().bucket());
        ByteArrayOutputStream block = blocks.computeIfAbsent(slot, _ -> new ByteArrayOutputStream());
        if (times[slot] != atMillis) {
            times[slot] = atMillis;
            block.write(TIME);
            block.writeBytes((atMillis + "\n").getBytes(US_ASCII));
        }
        block.writeBytes(entry.line());
        block.write('\n');
        size += entry.line().length;
    }

    /** The size of the entries in bytes. */
    public long size() {
        return size;
    }

    SortedMap<Integer, ByteArrayOutputStream> blocks() {
        return blocks;
    }

    /** Passes on a block's entries up to a time, in order. */
    static void parse(byte[] block, long untilMillis, EntrySink sink) throws IOException {
        int start = 0;
        for (int end = 0; end < block.length; end++) {
            if (block[end] != '\n') {
                continue;
            } else if (block[start] != TIME) {
                Entry entry = Entry.parse(Arrays.copyOfRange(block, start, end));
                if (entry == null) {
                    throw new BackupException("the backup has an entry of an unknown type; use a newer gramme");
                }
                sink.accept(entry);
            } else if (Long.parseLong(new String(block, start + 1, end - start - 1, US_ASCII)) > untilMillis) {
                return;
            }
            start = end + 1;
        }
    }
}
