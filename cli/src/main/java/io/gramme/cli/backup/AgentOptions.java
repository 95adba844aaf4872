package io.gramme.cli.backup;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The arguments that {@code start} and {@code run} share. */
final class AgentOptions {
    static final String FOREVER = "forever";

    @Parameters(
            paramLabel = "LOCATION",
            arity = "0..1",
            description = "s3://BUCKET/PREFIX or a directory (default: as saved by gramme backup start).")
    @Nullable
    String location;

    @Option(
            names = "--keep",
            paramLabel = "TIME",
            description = "The period that stays restorable, such as 14d, or forever (default: as saved by gramme"
                    + " backup start, which chooses 14d for a new backup).")
    @Nullable
    String keep;

    @Mixin
    StoreOptions store = new StoreOptions();

    Map<String, String> given() {
        Map<String, String> settings = store.given(location);
        if (keep != null) {
            long millis = keepMillis(keep);
            settings.put(StoreOptions.KEEP, millis == AgentSettings.FOREVER ? FOREVER : Units.formatMillis(millis));
        }
        return settings;
    }

    static long keepMillis(String text) {
        String reason = "it would keep nothing";
        try {
            long millis = text.strip().equalsIgnoreCase(FOREVER) ? AgentSettings.FOREVER : Units.parseMillis(text);
            if (millis > 0) {
                return millis;
            }
        } catch (IllegalArgumentException e) {
            reason = e.getMessage();
        }
        throw new CommandFailure(
                ExitCodes.USAGE, "--keep " + text + " is invalid: " + reason, "give a period such as 14d, or forever");
    }

    static void requireKeyOutside(String location, Path keyFile) throws IOException {
        if (!StoreOptions.isS3(location) && resolveLinks(keyFile).startsWith(resolveLinks(Path.of(location)))) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "the key file " + keyFile + " is inside the backup, where it would protect nothing",
                    "pass --key-file with a path outside " + location);
        }
    }

    /** Resolves the part of an absolute path that exists. */
    private static Path resolveLinks(Path path) throws IOException {
        Path parent = path.getParent();
        return parent == null || Files.exists(path)
                ? path.toRealPath()
                : resolveLinks(parent).resolve(path.getFileName());
    }
}
