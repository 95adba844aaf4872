package io.gramme.cli.importer;

import io.gramme.cli.command.ChannelStream;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.zip.CRC32C;

/**
 * Gives every pass over a file the same bytes, or fails. Each block is compared with the checksum of its first reading
 * before any of its bytes are returned, so an import writes no record that it has not checked. Not thread-safe.
 */
final class UnchangedFile implements ChannelStream.Source {
    private static final int BLOCK_BYTES = 1 << 18;

    private final FileChannel channel;
    private final long size;

    /** For each block, its checksum plus one, or 0 if it has not been read. */
    private final long[] checksums;

    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    private int blockIndex = -1;

    UnchangedFile(FileChannel channel, long size) {
        this.channel = channel;
        this.size = size;
        this.checksums = new long[Math.toIntExact(size / BLOCK_BYTES + 1)];
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
        int index = (int) (position / BLOCK_BYTES);
        int offset = (int) (position % BLOCK_BYTES);
        if (index != blockIndex || offset == 0) {
            load(index);
        }
        int count = Math.min(target.remaining(), block.position() - offset);
        target.put(block.array(), offset, count);
        return count;
    }

    private void load(int index) throws IOException {
        long start = (long) index * BLOCK_BYTES;
        blockIndex = -1;
        block.clear().limit((int) Math.min(BLOCK_BYTES, size - start));
        while (block.hasRemaining() && channel.read(block, start + block.position()) >= 0) {
            // Reading fills the block.
        }
        CRC32C crc = new CRC32C();
        crc.update(block.array(), 0, block.position());
        checksums[index] = checksums[index] == 0 ? crc.getValue() + 1 : checksums[index];
        if (block.hasRemaining() || channel.size() != size || checksums[index] != crc.getValue() + 1) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "the file changed during the import",
                    "run the command again once the file is complete, or import a copy of it");
        }
        blockIndex = index;
    }
}
