package io.gramme.node.base.config;

import java.io.IOException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The sources of a configuration. Later ones override earlier ones: defaults, file, environment, flags.
 *
 * @param file {@code gramme.yaml}, if there is one
 * @param environment all environment variables; only those that begin with {@code GRAMME_} are used
 * @param flags the values by key, such as {@code replication.n}
 * @param files reads the files named by settings such as {@code cluster.secretFile}
 * @param now the time against which certificate validity is checked; empty to skip that check
 */
public record ConfigSources(
        Optional<TextFile> file,
        Map<String, String> environment,
        Map<String, String> flags,
        TextFiles files,
        Optional<Instant> now) {

    /** Creates sources without a current time. */
    public ConfigSources(
            Optional<TextFile> file, Map<String, String> environment, Map<String, String> flags, TextFiles files) {
        this(file, environment, flags, files, Optional.empty());
    }

    /** A file's name, as shown in messages, and its text. */
    public record TextFile(String name, String text) {
        /** Omits the text, which may contain secrets. */
        @Override
        public String toString() {
            return "TextFile[" + name + "]";
        }
    }

    /** Reads small text files. */
    @FunctionalInterface
    public interface TextFiles {
        /** @throws IOException with the reason, if the file cannot be read */
        String read(String path) throws IOException;
    }

    /** Omits the values, which may be secrets. */
    @Override
    public String toString() {
        return "ConfigSources[" + file + ", " + flags.keySet() + "]";
    }
}
