package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses a file, and fails if it is damaged. The JDK's class alone ends silently at a member's damaged header. */
final class GzipInput extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    private final CountingInput stored;
    private final FileChannel file;
    /** The position in the file after the bytes that the inflater has received. */
    private long inflaterPosition;

    private GzipInput(CountingInput stored, FileChannel file) throws IOException {
        super(stored, 1 << 14);
        this.stored = stored;
        this.file = file;
    }

    static InputStream open(InputStream stored, FileChannel file) throws IOException {
        try {
            return new GzipInput(new CountingInput(stored), file);
        } catch (ZipException | EOFException invalid) {
            throw damaged();
        }
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            int count = super.read(bytes, offset, length);
            if (count < 0 && !endsWithTrailerOfLastMember()) {
                throw damaged();
            }
            return count;
        } catch (ZipException | EOFException invalid) {
            throw damaged();
        }
    }

    @Override
    protected void fill() throws IOException {
        super.fill();
        inflaterPosition = stored.count;
    }

    private boolean endsWithTrailerOfLastMember() throws IOException {
        return inflaterPosition - inf.getRemaining() + TRAILER_BYTES == file.size();
    }

    private static CommandFailure damaged() {
        return new CommandFailure(
                ExitCodes.ERROR, "the compressed input is damaged or incomplete", "copy or download the file again");
    }

    private static final class CountingInput extends FilterInputStream {
        private long count;

        CountingInput(InputStream in) {
            super(in);
        }

        @Override
        public int read() throws IOException {
            int value = super.read();
            count += value < 0 ? 0 : 1;
            return value;
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            int readBytes = super.read(bytes, offset, length);
            count += Math.max(0, readBytes);
            return readBytes;
        }
    }
}
