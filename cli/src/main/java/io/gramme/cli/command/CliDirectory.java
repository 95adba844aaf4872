package io.gramme.cli.command;

import io.gramme.common.text.FileErrors;
import io.gramme.common.text.TextDecoding;
import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/** The user's CLI directory: {@code GRAMME_DIR}, or {@code ~/.gramme} by default. */
public final class CliDirectory {
    private CliDirectory() {}

    public static Path directory() {
        String configured = System.getProperty("gramme.dir", System.getenv("GRAMME_DIR"));
        return configured == null || configured.isBlank() ? home().resolve(".gramme") : Path.of(configured);
    }

    /** The user's home directory. */
    public static Path home() {
        return home(System.getProperty("user.home"), System.getenv("HOME"));
    }

    /**
     * Java may report {@code ?} for a user without a passwd entry; {@code HOME} or the working directory is used then.
     */
    static Path home(String homeProperty, @Nullable String homeVariable) {
        if (!homeProperty.equals("?")) {
            return Path.of(homeProperty);
        }
        return Path.of(homeVariable == null ? "" : homeVariable).toAbsolutePath();
    }

    /** The default directory of the node that {@code gramme init} or {@code join} installs. */
    public static Path node() {
        return directory().resolve("node");
    }

    /** The default directory of the local cluster; {@code --dir} overrides it. */
    public static Path localCluster() {
        return directory().resolve("local");
    }

    /** Reads a properties file; empty if the file does not exist. */
    public static Optional<Properties> read(Path file) {
        try {
            Properties properties = new Properties();
            properties.load(new StringReader(readText(file)));
            return Optional.of(properties);
        } catch (NoSuchFileException notFound) {
            return Optional.empty();
        } catch (IOException unreadable) {
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.describe(file.toString(), unreadable));
        } catch (IllegalArgumentException malformed) {
            throw new CommandFailure(
                    ExitCodes.ERROR, file + " is not a valid properties file: " + malformed.getMessage());
        }
    }

    /** Decodes as UTF-8, falling back to Latin-1, the traditional encoding of properties files. */
    private static String readText(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        try {
            return TextDecoding.decode(bytes);
        } catch (IOException notUtf8) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /** Writes a properties file atomically, in case the process is killed. Creates its directory if needed. */
    public static void write(Path file, Properties properties, String comment) {
        try {
            Path dir = file.getParent();
            if (dir != null) {
                Files.createDirectories(dir);
            }
            Path temporary = file.resolveSibling(file.getFileName() + ".new");
            try (OutputStream out = Files.newOutputStream(temporary)) {
                properties.store(out, comment);
            }
            Files.move(temporary, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new CommandFailure(ExitCodes.ERROR, FileErrors.describe(file.toString(), e));
        }
    }

    /** The first argument that is neither {@code null} nor blank. */
    public static @Nullable String firstNonBlank(@Nullable String... texts) {
        for (String text : texts) {
            if (text != null && !text.isBlank()) {
                return text;
            }
        }
        return null;
    }
}
