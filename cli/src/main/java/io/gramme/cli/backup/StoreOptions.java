package io.gramme.cli.backup;

import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.S3Settings;
import io.gramme.backup.store.Stores;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.FileErrors;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options that name a backup's key and reach its store. Merged with the saved ones, they become <em>settings</em>:
 * a map from an option's name, without the dashes, to its value.
 */
final class StoreOptions {
    static final String LOCATION = "location";
    static final String KEY_FILE = "key-file";
    static final String KEEP = "keep";
    static final String TOKEN_FILE = "token-file";

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "The backup's encryption key (default: as saved by gramme backup start).")
    @Nullable
    Path keyFile;

    @Option(names = "--s3-endpoint", paramLabel = "URL", description = "The S3-compatible service (default: AWS).")
    @Nullable
    URI endpoint;

    @Option(
            names = "--s3-region",
            paramLabel = "REGION",
            description = "The bucket's region (default: AWS_REGION, else us-east-1).")
    @Nullable
    String region;

    @Option(
            names = "--s3-credentials",
            paramLabel = "FILE",
            description = "An AWS credentials file (default: AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY).")
    @Nullable
    Path credentials;

    @Option(names = "--aws-roles", description = "Uses the role of the instance, task or service account.")
    boolean awsRoles;

    /** The options that were given, with absolute paths. */
    Map<String, String> given(@Nullable String location) {
        if (location != null
                && !isS3(location)
                && (endpoint != null || region != null || credentials != null || awsRoles)) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "S3 options were given, but " + location
                            + " is a directory; write s3://BUCKET/PREFIX, or omit them");
        }
        Map<String, String> settings = new TreeMap<>();
        put(settings, LOCATION, location == null ? null : normalize(location));
        put(settings, KEY_FILE, keyFile);
        put(settings, "s3-endpoint", endpoint);
        put(settings, "s3-region", region);
        put(settings, "s3-credentials", credentials);
        put(settings, "aws-roles", awsRoles ? "true" : null);
        return settings;
    }

    static void put(Map<String, String> settings, String name, @Nullable Object value) {
        if (value != null) {
            settings.put(
                    name, (value instanceof Path path ? path.toAbsolutePath().normalize() : value).toString());
        }
    }

    /** Adds the saved settings to the given ones, unless they are those of another location. */
    static Map<String, String> merge(Map<String, String> given, Map<String, String> saved) {
        Map<String, String> settings = new TreeMap<>();
        if (!given.containsKey(LOCATION) || given.get(LOCATION).equals(saved.get(LOCATION))) {
            settings.putAll(saved);
        }
        if (given.containsKey("aws-roles") || given.containsKey("s3-credentials")) {
            settings.remove("aws-roles");
            settings.remove("s3-credentials");
        }
        settings.putAll(given);
        return settings;
    }

    /** @param option how the user gives the setting */
    static String require(Map<String, String> settings, String name, String option) {
        String value = settings.get(name);
        if (value == null) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    option + " is missing, and gramme backup start has saved none for this cluster and location");
        }
        return value;
    }

    static boolean isS3(String location) {
        return location.regionMatches(true, 0, "s3:", 0, 3);
    }

    private static String normalize(String location) {
        return isS3(location)
                ? "s3:" + location.substring(3).replaceAll("(?<=[^/])/+", "/").replaceFirst("/$", "")
                : openStore(Map.of(LOCATION, location)).location();
    }

    /** Sends and creates nothing. */
    static ObjectStore openStore(Map<String, String> settings) {
        String url = settings.get("s3-endpoint");
        String file = settings.get("s3-credentials");
        S3Settings s3 = new S3Settings(
                url == null ? null : URI.create(url),
                settings.get("s3-region"),
                file == null ? null : Path.of(file),
                settings.containsKey("aws-roles"),
                System.getenv());
        try {
            return Stores.open(require(settings, LOCATION, "the location"), s3);
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.USAGE, FileErrors.describe(e));
        }
    }
}
