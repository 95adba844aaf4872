package io.gramme.cli.data;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.output.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Properties;

/**
 * The checkpoint from which an interrupted export or import resumes. It is keyed by the job's parameters, not only by a
 * file name, and stored in the user's CLI directory because the data's directory may be read-only.
 */
public final class ResumeCheckpoint {
    private static final int NAME_DIGITS = 32;
    private static final int TAIL_BYTES = 1 << 12;

    private final Console console;
    private final Path file;
    private boolean warned;

    /** @param jobParameters the parameters that identify the job; runs with equal parameters share a checkpoint */
    public ResumeCheckpoint(Console console, String command, String... jobParameters) {
        this.console = console;
        byte[] jobKey = String.join("\n", jobParameters).getBytes(StandardCharsets.UTF_8);
        String hash = HexFormat.of().formatHex(sha256().digest(jobKey)).substring(0, NAME_DIGITS);
        this.file = CliDirectory.directory().resolve("progress").resolve(command + "-" + hash + ".properties");
    }

    /**
     * The checkpoint of an interrupted run; empty if there is none, or it is unreadable or too old.
     *
     * @param maxAge counts from the last {@link #save}, so that a run of any length can be resumed
     */
    public Properties load(Duration maxAge) {
        Properties saved = loadAtAnyAge();
        Instant savedAt = Instant.ofEpochMilli(file.toFile().lastModified()).truncatedTo(ChronoUnit.SECONDS);
        if (!saved.isEmpty() && savedAt.plus(maxAge).isBefore(Instant.now())) {
            console.note("starting over, because the interrupted run saved its progress too long ago, at " + savedAt);
            return new Properties();
        }
        return saved;
    }

    /** Only for a caller that saves the cluster's times, and compares them itself. */
    public Properties loadAtAnyAge() {
        try {
            return CliDirectory.read(file).orElseGet(Properties::new);
        } catch (CommandFailure unreadable) {
            return new Properties();
        }
    }

    /** Saves a checkpoint. If that fails, the job continues with a warning but cannot be resumed. */
    public void save(Properties properties) {
        try {
            CliDirectory.write(
                    file, properties, "Checkpoint of gramme export or import; the same command resumes from here.");
        } catch (CommandFailure unwritable) {
            if (!warned) {
                warned = true;
                console.warn(
                        "cannot save a checkpoint, so an interrupted run will start over: " + unwritable.getMessage());
            }
        }
    }

    /** Deletes the checkpoint once the job is complete. */
    public void delete() throws IOException {
        if (Files.exists(file)) {
            Files.delete(file);
        }
    }

    /** The SHA-256 hash of a stream's content. Closes the stream. */
    public static String contentHash(InputStream content) throws IOException {
        MessageDigest digest = sha256();
        try (InputStream in = new DigestInputStream(content, digest)) {
            in.transferTo(OutputStream.nullOutputStream());
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    /** A hash of the last bytes before offset {@code length}; empty if the file is shorter than that. */
    static String tailHash(Path file, long length) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            if (channel.size() < length) {
                return "";
            }
            int tailBytes = (int) Math.min(length, TAIL_BYTES);
            channel.position(length - tailBytes);
            byte[] bytes = Channels.newInputStream(channel).readNBytes(tailBytes);
            return HexFormat.of().formatHex(sha256().digest(bytes));
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("SHA-256 is not available", impossible);
        }
    }
}
