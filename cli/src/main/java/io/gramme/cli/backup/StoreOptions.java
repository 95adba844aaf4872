package io.gramme.cli.backup;

import io.gramme.backup.Stores;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.S3Settings;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.common.text.FileErrors;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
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
    static final String ENDPOINT = "s3-endpoint";
    static final String CREDENTIALS = "s3-credentials";
    static final String AWS_ROLES = "aws-roles";
    static final String VIRTUAL_HOST = "s3-virtual-host";
    private static final String REGION = "s3-region";
    private static final String PROFILE_VARIABLE = "AWS_PROFILE";
    private static final String REGION_VARIABLE = "AWS_REGION";

    /** These settings have no option. They save the variable of the same name, for commands that run without it. */
    static final List<String> VARIABLES = List.of(PROFILE_VARIABLE, REGION_VARIABLE);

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

    @Option(
            names = "--s3-virtual-host",
            description = "Puts the bucket into the endpoint's host name instead of the path.")
    boolean virtualHost;

    /** The options that were given, with absolute paths. */
    Map<String, String> given(@Nullable String location) {
        Map<String, String> settings = new TreeMap<>();
        put(settings, ENDPOINT, endpoint);
        put(settings, REGION, region);
        put(settings, CREDENTIALS, credentials);
        put(settings, AWS_ROLES, awsRoles ? "true" : null);
        put(settings, VIRTUAL_HOST, virtualHost ? "true" : null);
        if (location != null && !isS3(location) && !settings.isEmpty()) {
            throw CommandFailure.usage("S3 options were given, but " + location
                    + " is a directory; write s3://BUCKET/PREFIX, or omit them");
        }
        put(settings, LOCATION, location == null ? null : normalize(location));
        put(settings, KEY_FILE, keyFile);
        return settings;
    }

    /** The options that have the effect of these settings on a machine that has saved none, each after a space. */
    static String toCliArguments(Map<String, String> settings) {
        StringBuilder line = new StringBuilder();
        for (String name : List.of(LOCATION, KEY_FILE, ENDPOINT, REGION, CREDENTIALS, AWS_ROLES, VIRTUAL_HOST)) {
            String value = settings.get(name.equals(REGION) && !settings.containsKey(REGION) ? REGION_VARIABLE : name);
            boolean isFlag = name.equals(AWS_ROLES) || name.equals(VIRTUAL_HOST);
            String option = name.equals(LOCATION) ? "--from" : "--" + name;
            line.append(value == null ? "" : isFlag ? " " + option : ShellQuoting.formatOption(option, value));
        }
        return line.toString();
    }

    static void put(Map<String, String> settings, String name, @Nullable Object value) {
        if (value != null) {
            settings.put(
                    name, (value instanceof Path path ? path.toAbsolutePath().normalize() : value).toString());
        }
    }

    /** Adds the saved settings to the given ones. Those of an S3 service, such as credentials, apply to no other store. */
    static Map<String, String> merge(Map<String, String> given, Map<String, String> saved) {
        return merge(given, saved, System.getenv());
    }

    static Map<String, String> merge(
            Map<String, String> given, Map<String, String> saved, Map<String, String> environment) {
        Map<String, String> settings = new TreeMap<>(saved);
        boolean isS3 = isS3(given.getOrDefault(LOCATION, saved.getOrDefault(LOCATION, "")));
        if (!isS3 || namesAnotherService(given, saved)) {
            settings.keySet().retainAll(List.of(LOCATION, KEY_FILE, KEEP, TOKEN_FILE));
        }
        if (given.containsKey(AWS_ROLES) || given.containsKey(CREDENTIALS)) {
            settings.keySet().removeAll(List.of(AWS_ROLES, CREDENTIALS));
        }
        settings.putAll(given);
        if (!Objects.equals(settings.get(CREDENTIALS), saved.get(CREDENTIALS))) {
            settings.remove(PROFILE_VARIABLE);
        }
        if (settings.containsKey(CREDENTIALS)) {
            put(settings, PROFILE_VARIABLE, CliDirectory.firstNonBlank(environment.get(PROFILE_VARIABLE)));
        }
        if (settings.containsKey(REGION)) {
            settings.remove(REGION_VARIABLE);
        } else if (isS3) {
            put(
                    settings,
                    REGION_VARIABLE,
                    CliDirectory.firstNonBlank(
                            environment.get(REGION_VARIABLE), environment.get("AWS_DEFAULT_REGION")));
        }
        return settings;
    }

    static boolean namesAnotherService(Map<String, String> given, Map<String, String> saved) {
        return given.containsKey(ENDPOINT) && !given.get(ENDPOINT).equals(saved.get(ENDPOINT));
    }

    /** @param option how the user gives the setting */
    static String require(Map<String, String> settings, String name, String option) {
        String value = settings.get(name);
        if (value == null) {
            throw CommandFailure.usage(
                    option + " is missing, and gramme backup start has saved none for this cluster and location");
        }
        return value;
    }

    static boolean isS3(String location) {
        return location.regionMatches(true, 0, "s3:", 0, 3);
    }

    private static String normalize(String location) {
        try {
            return isS3(location)
                    ? "s3:"
                            + location.substring(3)
                                    .replaceAll("(?<=[^/])/+", "/")
                                    .replaceFirst("/$", "")
                    : Stores.directoryOf(location).toString();
        } catch (IOException e) {
            throw CommandFailure.usage(FileErrors.describe(e));
        }
    }

    /** Sends and creates nothing. Call it before any other access to a directory, because only it has a timeout. */
    static ObjectStore openStore(Map<String, String> settings, Duration timeout, Consumer<String> onRetry) {
        String url = settings.get(ENDPOINT);
        String file = settings.get(CREDENTIALS);
        Map<String, String> environment = new TreeMap<>(System.getenv());
        VARIABLES.forEach(name -> put(environment, name, settings.get(name)));
        S3Settings s3 = new S3Settings(
                url == null ? null : URI.create(url),
                settings.get(REGION),
                file == null ? null : Path.of(file),
                settings.containsKey(AWS_ROLES),
                settings.containsKey(VIRTUAL_HOST),
                environment);
        try {
            return Stores.open(require(settings, LOCATION, "the location"), s3, timeout, onRetry);
        } catch (IOException e) {
            throw new CommandFailure(
                    e instanceof InterruptedIOException ? ExitCodes.UNAVAILABLE : ExitCodes.USAGE,
                    FileErrors.describe(e));
        }
    }
}
