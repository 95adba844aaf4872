package io.gramme.cli.command;

import io.gramme.common.text.FileErrors;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A private temporary file. On Unix it is unlinked at once, so that a killed command leaves nothing behind. */
public final class ScratchFile implements Closeable {
    private final FileChannel channel;

    public ScratchFile() {
        try {
            channel = FileChannel.open(
                    Files.createTempFile(directory(), "gramme-scratch", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    private static Path directory() {
        return Path.of(String.valueOf(
                CliDirectory.firstNonBlank(System.getenv("TMPDIR"), System.getProperty("java.io.tmpdir"))));
    }

    private static CommandFailure unwritable(IOException cause) {
        return new CommandFailure(
                ExitCodes.ERROR,
                "cannot write a temporary file in " + directory() + ": " + FileErrors.describe(cause),
                "set TMPDIR to a writable directory with enough free space");
    }

    public FileChannel channel() {
        return channel;
    }

    public void write(ByteBuffer bytes, long position) {
        try {
            for (long next = position; bytes.hasRemaining(); ) {
                next += channel.write(bytes, next);
            }
        } catch (IOException e) {
            throw unwritable(e);
        }
    }

    /** An unbuffered stream of the present content. */
    public InputStream stream() throws IOException {
        return new ChannelStream(channel::read, channel.size(), position -> {});
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
