package io.gramme.backup;

import io.gramme.backup.store.BoundedDirectory;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.S3Settings;
import io.gramme.backup.store.s3.S3Store;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the store for a location. The AWS SDK is loaded only for {@code s3://}. */
public final class Stores {
    /** Long enough for a restore to outlast throttling or the restart of a service. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(5);

    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*):.*");

    private Stores() {}

    /** Opens a store with the default timeout. */
    public static ObjectStore open(String location, S3Settings settings) throws IOException {
        return open(location, settings, DEFAULT_TIMEOUT, message -> {});
    }

    /**
     * Opens a directory, a {@code file://} URL or {@code s3://BUCKET/PREFIX}. It sends and creates nothing.
     *
     * @param timeout how long a call waits for a blocked directory, and how long a failed read from S3 is retried
     * @param onRetry receives a sentence for the operator, on any thread, while reads are being retried
     * @throws InterruptedIOException if the directory is blocked
     * @throws IOException if the location or the settings are invalid
     */
    public static ObjectStore open(String location, S3Settings settings, Duration timeout, Consumer<String> onRetry)
            throws IOException {
        if (!schemeOf(location).equals("s3")) {
            return BoundedDirectory.open(directoryOf(location), timeout);
        }
        try {
            return S3Store.open(location, settings, timeout, onRetry);
        } catch (IllegalArgumentException e) {
            throw unusable(location, e);
        }
    }

    /**
     * Returns the absolute path of a location other than {@code s3://}, without touching the file system.
     *
     * @throws IOException if the location is invalid
     */
    public static Path directoryOf(String location) throws IOException {
        if (location.isBlank()) {
            throw new IOException("the location is empty; give a directory or s3://BUCKET/PREFIX");
        }
        try {
            Path path = switch (schemeOf(location)) {
                case "file" -> Path.of(URI.create(location.replace(" ", "%20")));
                // No shell expands the tilde in --from=~/backup or in a service's settings.
                case "" ->
                    location.startsWith("~/")
                            ? Path.of(System.getProperty("user.home"), location.substring(2))
                            : Path.of(location);
                default ->
                    throw new IOException("locations that begin with " + schemeOf(location)
                            + ": are not supported; give a directory or s3://BUCKET/PREFIX, with --s3-endpoint"
                            + " URL for a service other than AWS");
            };
            return path.toAbsolutePath().normalize();
        } catch (IllegalArgumentException e) {
            throw unusable(location, e);
        }
    }

    private static String schemeOf(String location) {
        Matcher scheme = SCHEME.matcher(location);
        return scheme.matches() ? scheme.group(1).toLowerCase(Locale.ROOT) : "";
    }

    private static IOException unusable(String location, IllegalArgumentException cause) {
        return new IOException("cannot use the location " + location + ": " + cause.getMessage(), cause);
    }
}
