package io.gramme.cli.importer;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Decompresses a file, and fails if it is damaged. The JDK's class alone ends silently at a member's damaged header. */
final class GzipInput extends GZIPInputStream {
    private static final int TRAILER_BYTES = 8;

    /** The bytes of the file that follow those which the inflater has received. */
    private long unreadBytes;

    private GzipInput(InputStream stored) throws IOException {
        super(stored, 1 << 14);
    }

    /** @param stored a stream whose {@code available} returns its remaining bytes, as that of a ChannelStream does */
    static InputStream open(InputStream stored) throws IOException {
        try {
            return new GzipInput(stored);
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
        unreadBytes = in.available();
    }

    private boolean endsWithTrailerOfLastMember() {
        return inf.getRemaining() + unreadBytes == TRAILER_BYTES;
    }

    private static CommandFailure damaged() {
        return new CommandFailure(
                ExitCodes.ERROR, "the compressed input is damaged or incomplete", "copy or download the file again");
    }
}
