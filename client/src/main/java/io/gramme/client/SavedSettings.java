package io.gramme.client;

import io.gramme.common.text.FileErrors;
import io.gramme.common.text.Redaction;
import io.gramme.common.text.Suggestions;
import io.gramme.common.text.TextDecoding;
import io.gramme.common.text.Units;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Loads a client's settings from a properties file or the environment. Settings shared with the CLI have the same names
 * as in its profiles and environment variables.
 */
final class SavedSettings {
    private static final String PREFIX = "gramme.";
    private static final String VARIABLE = "GRAMME_";
    private static final String CERT = "cert";
    private static final String KEY = "key";

    /**
     * The setter of each setting, applied in this order so that {@code token} overrides {@code token-file}. The
     * certificate and key are applied together afterwards.
     */
    private static final Map<String, BiConsumer<GrammeClient.Builder, String>> SETTINGS = new LinkedHashMap<>();

    /** Settings that name a file. */
    private static final Set<String> FILES = Set.of("token-file", "ca", CERT, KEY);

    static {
        SETTINGS.put("endpoints", GrammeClient.Builder::endpoints);
        SETTINGS.put("token-file", (builder, file) -> builder.tokenFile(Path.of(file)));
        SETTINGS.put("token", GrammeClient.Builder::token);
        SETTINGS.put("ca", (builder, file) -> builder.trust(Path.of(file)));
        SETTINGS.put(CERT, (builder, file) -> {});
        SETTINGS.put(KEY, (builder, file) -> {});
        SETTINGS.put("request-timeout", (builder, time) -> builder.requestTimeout(time(time)));
        SETTINGS.put("attempt-timeout", (builder, time) -> builder.attemptTimeout(time(time)));
        SETTINGS.put("max-attempts", (builder, number) -> builder.maxAttempts(Integer.parseInt(number)));
        SETTINGS.put(
                "max-in-flight-per-node", (builder, number) -> builder.maxInFlightPerNode(Integer.parseInt(number)));
        SETTINGS.put("max-pending", (builder, number) -> builder.maxPending(Integer.parseInt(number)));
        SETTINGS.put("hedging", (builder, flag) -> builder.hedging(Units.parseBoolean(flag)));
        SETTINGS.put("region", GrammeClient.Builder::region);
        SETTINGS.put("failover", (builder, names) -> builder.failover(names.split("[,\\s]+")));
    }

    private SavedSettings() {}

    /** Applies a properties file. Names are case-insensitive and may have the prefix {@code gramme.}. */
    static void load(GrammeClient.Builder builder, Path file) {
        Properties saved = new Properties();
        try {
            saved.load(new StringReader(text(file)));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(FileErrors.describe(file.toString(), unreadable), unreadable);
        }
        Map<String, String> settings = new LinkedHashMap<>();
        for (String written : saved.stringPropertyNames()) {
            String name = name(written);
            if (name == null) {
                String hint = Suggestions.didYouMean(written, SETTINGS.keySet());
                // A line that holds only a token is a name without a value.
                boolean hide = saved.getProperty(written).matches("=*") && Redaction.mayBeSecret(written);
                String redacted = hide ? Redaction.MASK : Redaction.of(written);
                throw new IllegalArgumentException(file + " has an unknown setting " + redacted + "; "
                        + (hint.isEmpty() ? "valid settings are " + String.join(", ", SETTINGS.keySet()) : hint));
            }
            String value = saved.getProperty(written).strip();
            settings.put(name, FILES.contains(name) && !value.isEmpty() ? resolveFile(file, value) : value);
        }
        apply(builder, settings, name -> name + " in " + file);
    }

    /** Reads the file as UTF-8 or UTF-16, falling back to Latin-1, the traditional encoding of properties. */
    private static String text(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        try {
            return TextDecoding.of(bytes);
        } catch (IOException older) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    private static @Nullable String name(String written) {
        String plain = plain(written.startsWith(PREFIX) ? written.substring(PREFIX.length()) : written);
        return SETTINGS.keySet().stream()
                .filter(name -> plain(name).equals(plain))
                .findFirst()
                .orElse(null);
    }

    private static String plain(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    /** Resolves a file name against the settings file's directory, if the file exists there. */
    private static String resolveFile(Path settings, String name) {
        Path sibling = settings.toAbsolutePath().resolveSibling(name);
        return Files.exists(sibling) ? sibling.toString() : name;
    }

    /** Applies environment variables such as {@code GRAMME_ENDPOINTS}. */
    static void environment(GrammeClient.Builder builder, Map<String, String> variables) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String name : SETTINGS.keySet()) {
            String value = variables.get(variable(name));
            if (value != null) {
                settings.put(name, value.strip());
            }
        }
        apply(builder, settings, SavedSettings::variable);
    }

    /** Returns the error message for an environment without endpoints. */
    static String noEndpoint(Map<String, String> variables) {
        String suggestion = variables.keySet().stream()
                .filter(name -> name.startsWith(VARIABLE + "E"))
                .findFirst()
                .map(name -> ", but " + name + " is")
                .orElse("");
        return "GRAMME_ENDPOINTS is not set" + suggestion
                + ": set it to the data addresses of some nodes, such as http://10.0.0.1:7070,http://10.0.0.2:7070";
    }

    private static String variable(String name) {
        return VARIABLE + name.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Describes the source of a setting, for error messages. */
    private interface Origin {
        String of(String name);
    }

    private static void apply(GrammeClient.Builder builder, Map<String, String> settings, Origin origin) {
        settings.values().removeIf(String::isEmpty);
        SETTINGS.forEach((name, setting) -> {
            String value = settings.get(name);
            if (value != null) {
                apply(builder, setting, value, origin.of(name));
            }
        });
        String certificate = settings.get(CERT);
        if (certificate != null) {
            builder.certificate(Path.of(certificate), Path.of(settings.getOrDefault(KEY, certificate)));
        } else if (settings.containsKey(KEY)) {
            throw new IllegalArgumentException(
                    origin.of(KEY) + " is a key without a certificate: set " + CERT + " too");
        }
    }

    private static void apply(
            GrammeClient.Builder builder, BiConsumer<GrammeClient.Builder, String> setting, String value, String name) {
        try {
            setting.accept(builder, value);
        } catch (NumberFormatException none) {
            throw new IllegalArgumentException(name + " is not an integer: " + value, none);
        } catch (IllegalArgumentException wrong) {
            // Even an invalid token is a secret, so it must not appear in the message.
            String valueText = name.toLowerCase(Locale.ROOT).contains("token") ? "" : " is " + Redaction.ofUrl(value);
            throw new IllegalArgumentException(name + valueText + ": " + wrong.getMessage(), wrong);
        }
    }

    private static Duration time(String text) {
        return Duration.ofMillis(Units.millis(text));
    }
}
