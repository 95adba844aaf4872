package io.gramme.backup.store;

import io.gramme.backup.store.s3.S3Store;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the store for a location. The AWS SDK is loaded only for {@code s3://}. */
public final class Stores {
    private static final Pattern SCHEME = Pattern.compile("([A-Za-z][A-Za-z0-9+.-]*):.*");

    private Stores() {}

    /**
     * Opens a directory, a {@code file://} URL or {@code s3://BUCKET/PREFIX}. It sends and creates nothing.
     *
     * @throws IOException if the location or the settings are invalid
     */
    public static ObjectStore open(String location, S3Settings settings) throws IOException {
        if (location.isBlank()) {
            throw new IOException("the location is empty; give a directory or s3://BUCKET/PREFIX");
        }
        Matcher scheme = SCHEME.matcher(location);
        try {
            return switch (scheme.matches() ? scheme.group(1).toLowerCase(Locale.ROOT) : "") {
                case "s3" -> S3Store.open(location, settings);
                case "file" -> new DirectoryStore(Path.of(URI.create(location.replace(" ", "%20"))));
                // No shell expands the tilde in --from=~/backup or in a service's settings.
                case "" ->
                    new DirectoryStore(
                            location.startsWith("~/")
                                    ? Path.of(System.getProperty("user.home"), location.substring(2))
                                    : Path.of(location));
                default ->
                    throw new IOException(
                            "locations that begin with " + scheme.group(1) + ": are not supported; give"
                                    + " a directory or s3://BUCKET/PREFIX, with --s3-endpoint URL for a service other than AWS");
            };
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot use the location " + location + ": " + e.getMessage(), e);
        }
    }
}
