package io.gramme.cli.api;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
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
    private static final String CURRENT = "current";
    /** Settings that name a file. */
    private static final Set<String> FILES = Set.of("token-file", "ca", "cert", "key");

    private static final String USERS_HOME = "~/";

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
        return properties.getProperty(CURRENT);
    }

    /** @param name the profile, or {@code null} for no profile, in which case the result is {@code null} */
    public @Nullable String setting(@Nullable String name, String setting) {
        String value = name == null ? null : properties.getProperty(name + "." + setting);
        return value != null && FILES.contains(setting) ? resolve(value).toString() : value;
    }

    /** Resolves a stored path. A relative path is tried against the CLI directory first. */
    private static Path resolve(String value) {
        if (value.startsWith(USERS_HOME)) {
            return CliDirectory.home().resolve(value.substring(USERS_HOME.length()));
        }
        Path inCliDirectory =
                CliDirectory.directory().toAbsolutePath().normalize().resolve(value);
        return Files.exists(inCliDirectory) ? inCliDirectory : Path.of(value);
    }

    /** Converts a path for storage. A path inside the CLI directory becomes relative, so the directory can move. */
    private static String toStoredPath(String value) {
        if (value.startsWith(USERS_HOME)) {
            return value;
        }
        Path whole = Path.of(value).toAbsolutePath().normalize();
        Path home = CliDirectory.directory().toAbsolutePath().normalize();
        return whole.startsWith(home) ? home.relativize(whole).toString() : whole.toString();
    }

    /** The requested profile, or else the active one. */
    public Optional<String> chosen(@Nullable String requested) {
        String name = requested == null ? current() : requested;
        if (name != null && !names().contains(name)) {
            throw new CommandFailure(
                    ExitCodes.USAGE, "there is no profile " + name, "gramme profile set " + name + " endpoints=URL");
        }
        return Optional.ofNullable(name);
    }

    public void set(String name, String setting, String value) {
        if (value.isEmpty()) {
            properties.remove(name + "." + setting);
        } else {
            properties.setProperty(name + "." + setting, FILES.contains(setting) ? toStoredPath(value) : value);
        }
    }

    public void use(@Nullable String name) {
        if (name == null) {
            properties.remove(CURRENT);
        } else {
            properties.setProperty(CURRENT, name);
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
