package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses a file, and fails if it is damaged. The JDK's class alone ends silently at a member's damaged header. */
final class GzipInput extends GZIPInputStream {
    private final FileChannel file;
    /** The checksum after the last data. The superclass resets its own when it looks for another member. */
    private long lastChecksum;

    private GzipInput(InputStream stored, FileChannel file) throws IOException {
        super(stored, 1 << 14);
        this.file = file;
    }

    static InputStream open(InputStream stored, FileChannel file) throws IOException {
        try {
            return new GzipInput(stored, file);
        } catch (ZipException | EOFException invalid) {
            throw damaged();
        }
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            int count = super.read(bytes, offset, length);
            if (count > 0) {
                lastChecksum = crc.getValue();
            } else if (count < 0 && !endsWithTrailerOfLastMember()) {
                throw damaged();
            }
            return count;
        } catch (ZipException | EOFException invalid) {
            throw damaged();
        }
    }

    private boolean endsWithTrailerOfLastMember() throws IOException {
        ByteBuffer trailer = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        file.read(trailer, file.size() - Long.BYTES);
        long memberBytes = inf.getBytesWritten();
        return trailer.getLong(0) == (memberBytes == 0 ? 0 : (memberBytes << Integer.SIZE) | lastChecksum);
    }

    private static CommandFailure damaged() {
        return new CommandFailure(
                ExitCodes.ERROR, "the compressed input is damaged or incomplete", "copy or download the file again");
    }
}
