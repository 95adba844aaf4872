package io.gramme.cli.importer;

import io.gramme.cli.command.ChannelStream;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ScratchFile;
import io.gramme.cli.output.Console;
import io.gramme.cli.output.ProgressBar;
import java.io.Closeable;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * The bytes of an import, which can be read repeatedly. Standard input and pipes are copied to a temporary file, and
 * gzip is decompressed in every pass.
 */
final class ImportInput implements Closeable {
    /** The label of the pass that checks the records. */
    static final String CHECK = "check";

    private final FileChannel channel;
    private final long size;
    private final UnchangedFile content;
    private final boolean isCompressed;
    private final String fileName;
    private final Console console;

    private ImportInput(FileChannel channel, Path file, Console console) throws IOException {
        this.channel = channel;
        this.size = channel.size();
        this.content = new UnchangedFile(channel, size);
        this.fileName = file.toString().toLowerCase(Locale.ROOT).replaceFirst("\\.gz$", "");
        this.isCompressed = Arrays.equals(
                new ChannelStream(content, size, position -> {}).readNBytes(2), new byte[] {0x1f, (byte) 0x8b});
        this.console = console;
    }

    static void requireExists(Path file) throws NoSuchFileException {
        if (!isStdin(file) && !Files.exists(file)) {
            throw new NoSuchFileException(file.toString());
        }
        if (!isStdin(file) && Files.isDirectory(file)) {
            throw new CommandFailure(ExitCodes.ERROR, file + " is a directory");
        }
    }

    private static boolean isStdin(Path file) {
        return file.toString().equals("-");
    }

    static ImportInput open(Path file, Console console) throws IOException {
        if (!isStdin(file) && Files.isRegularFile(file)) {
            return new ImportInput(FileChannel.open(file), file, console);
        }
        ScratchFile copy = new ScratchFile();
        try (InputStream in = isStdin(file) ? System.in : Files.newInputStream(file);
                ProgressBar bar = new ProgressBar(console, "read", "KiB")) {
            byte[] buffer = new byte[1 << 16];
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                copy.write(ByteBuffer.wrap(buffer, 0, count), copy.channel().size());
                bar.show(copy.channel().size() >> 10, 0);
            }
            return new ImportInput(copy.channel(), file, console);
        } catch (IOException | RuntimeException e) {
            copy.close();
            throw e;
        }
    }

    /** Whether the file's name ends in one of the lower-case extensions, in any letter case. */
    boolean hasExtension(String... extensions) {
        for (String extension : extensions) {
            if (fileName.endsWith("." + extension)) {
                return true;
            }
        }
        return false;
    }

    boolean isCompressed() {
        return isCompressed;
    }

    /** Reads from the start, without a progress bar. */
    InputStream peek() throws IOException {
        return decompressed(new ChannelStream(content, size, position -> {}));
    }

    /** Reads from the start, and shows a progress bar until the stream is closed. */
    InputStream stream(String label) throws IOException {
        return decompressed(storedBytes(label));
    }

    private InputStream decompressed(InputStream stored) throws IOException {
        return isCompressed ? GzipInput.open(stored) : stored;
    }

    /** Like {@link #stream}, but never decompresses. */
    InputStream storedBytes(String label) {
        ProgressBar bar = new ProgressBar(console, label, "KiB");
        return new FilterInputStream(
                new ChannelStream(content, size, position -> bar.show(position >> 10, size >> 10))) {
            @Override
            public void close() {
                bar.close();
            }
        };
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
