package io.gramme.cli.importer;

import io.gramme.cli.api.KeyName;
import io.gramme.cli.command.ScratchFile;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * Finds the records that a later record with the same key supersedes, in constant memory. An import writes only the
 * others, so its result depends neither on the order of its writes, nor on the kind of bucket, nor on interruptions.
 */
final class Duplicates implements Closeable {
    /** One byte per record: 1 if it is superseded. The file ends after the last such record. */
    private final ScratchFile flags = new ScratchFile();

    private final ScratchTable positions;
    private long count;

    Duplicates(long memoryBytes) {
        positions = new ScratchTable(
                memoryBytes,
                position -> flags.write(
                        ByteBuffer.wrap(new byte[] {1}),
                        ByteBuffer.wrap(position).getLong()));
    }

    /** Adds the key of the next record. */
    void add(KeyName name) throws IOException {
        positions.put(
                0, name.toId(), ByteBuffer.allocate(Long.BYTES).putLong(count++).array());
    }

    /** Returns a stream whose next byte is positive if the next record is superseded. */
    InputStream find() throws IOException {
        positions.drain((key, row) -> {});
        return new BufferedInputStream(flags.stream());
    }

    /** Valid after {@link #find}. */
    long supersededCount() {
        return count - positions.drainedRows();
    }

    @Override
    public void close() throws IOException {
        positions.close();
        flags.close();
    }
}
