package io.gramme.cli.api;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Connection profiles, stored in {@code profiles.properties}: {@code current} and, for each profile,
 * {@code NAME.endpoints}, {@code NAME.admin}, {@code NAME.token-file}, {@code NAME.ca}, {@code NAME.cert} and
 * {@code NAME.key}. The file holds the paths of secrets, never the secrets themselves.
 */
public final class Profiles {
    public static final Set<String> SETTINGS =
            new TreeSet<>(Set.of("endpoints", "admin", "token-file", "ca", "cert", "key"));
    private static final String CURRENT_KEY = "current";
    /** Settings that name a file. */
    private static final Set<String> FILE_SETTINGS = Set.of("token-file", "ca", "cert", "key");

    private static final String HOME_PREFIX = "~/";

    private final Path file;
    private final Properties properties;

    private Profiles(Path file, Properties properties) {
        this.file = file;
        this.properties = properties;
    }

    public static Profiles open() {
        Path file = CliDirectory.directory().resolve("profiles.properties");
        return new Profiles(file, CliDirectory.read(file).orElseGet(Properties::new));
    }

    public Set<String> names() {
        Set<String> names = new TreeSet<>();
        properties.stringPropertyNames().forEach(key -> {
            int dot = key.lastIndexOf('.');
            if (dot > 0) {
                names.add(key.substring(0, dot));
            }
        });
        return names;
    }

    public @Nullable String current() {
        return properties.getProperty(CURRENT_KEY);
    }

    /** @param name the profile, or {@code null} for no profile, in which case the result is {@code null} */
    public @Nullable String setting(@Nullable String name, String setting) {
        String value = name == null ? null : properties.getProperty(name + "." + setting);
        return value != null && FILE_SETTINGS.contains(setting) ? resolve(value).toString() : value;
    }

    /** Resolves a stored path. A relative path is tried against the CLI directory first. */
    private static Path resolve(String value) {
        if (value.startsWith(HOME_PREFIX)) {
            return CliDirectory.home().resolve(value.substring(HOME_PREFIX.length()));
        }
        Path inCliDirectory =
                CliDirectory.directory().toAbsolutePath().normalize().resolve(value);
        return Files.exists(inCliDirectory) ? inCliDirectory : Path.of(value);
    }

    /** Converts a path for storage. A path inside the CLI directory becomes relative, so the directory can move. */
    private static String toStoredPath(String value) {
        if (value.startsWith(HOME_PREFIX)) {
            return value;
        }
        Path absolute = Path.of(value).toAbsolutePath().normalize();
        Path cliDirectory = CliDirectory.directory().toAbsolutePath().normalize();
        return absolute.startsWith(cliDirectory)
                ? cliDirectory.relativize(absolute).toString()
                : absolute.toString();
    }

    /** The requested profile, or else the active one. */
    public Optional<String> select(@Nullable String requested) {
        String name = requested == null ? current() : requested;
        if (name != null && !names().contains(name)) {
            throw CommandFailure.usage("there is no profile " + name, "gramme profile set " + name + " endpoints=URL");
        }
        return Optional.ofNullable(name);
    }

    public void set(String name, String setting, String value) {
        if (value.isEmpty()) {
            properties.remove(name + "." + setting);
        } else {
            properties.setProperty(name + "." + setting, FILE_SETTINGS.contains(setting) ? toStoredPath(value) : value);
        }
    }

    public void use(@Nullable String name) {
        if (name == null) {
            properties.remove(CURRENT_KEY);
        } else {
            properties.setProperty(CURRENT_KEY, name);
        }
    }

    public void delete(String name) {
        SETTINGS.forEach(setting -> properties.remove(name + "." + setting));
        if (name.equals(current())) {
            use(null);
        }
    }

    public void save() {
        CliDirectory.write(file, properties, "Gramme's profiles: gramme profile list|use|set|delete");
    }
}
