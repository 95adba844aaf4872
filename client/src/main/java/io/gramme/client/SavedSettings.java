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
    private static final String VARIABLE_PREFIX = "GRAMME_";
    private static final String CERT = "cert";
    private static final String KEY = "key";

    /**
     * The setter of each setting, applied in this order so that {@code token} overrides {@code token-file}. The
     * certificate and key are applied together afterwards.
     */
    private static final Map<String, BiConsumer<GrammeClient.Builder, String>> SETTERS = new LinkedHashMap<>();

    /** Settings that name a file. */
    private static final Set<String> FILE_SETTINGS = Set.of("token-file", "ca", CERT, KEY);

    static {
        SETTERS.put("endpoints", GrammeClient.Builder::replaceEndpoints);
        SETTERS.put("token-file", (builder, file) -> builder.tokenFile(Path.of(file)));
        SETTERS.put("token", GrammeClient.Builder::token);
        SETTERS.put("ca", (builder, file) -> builder.trust(Path.of(file)));
        SETTERS.put(CERT, (builder, file) -> {});
        SETTERS.put(KEY, (builder, file) -> {});
        SETTERS.put("request-timeout", (builder, time) -> builder.requestTimeout(parseDuration(time)));
        SETTERS.put("attempt-timeout", (builder, time) -> builder.attemptTimeout(parseDuration(time)));
        SETTERS.put("max-attempts", (builder, number) -> builder.maxAttempts(Integer.parseInt(number)));
        SETTERS.put(
                "max-in-flight-per-node", (builder, number) -> builder.maxInFlightPerNode(Integer.parseInt(number)));
        SETTERS.put("max-pending", (builder, number) -> builder.maxPending(Integer.parseInt(number)));
        SETTERS.put("hedging", (builder, flag) -> builder.hedging(Units.parseBoolean(flag)));
        SETTERS.put("region", GrammeClient.Builder::region);
        SETTERS.put("cluster-id", GrammeClient.Builder::clusterId);
        SETTERS.put("zone", GrammeClient.Builder::zone);
        SETTERS.put("failover", (builder, names) -> builder.failover(names.split("[,\\s]+")));
    }

    private SavedSettings() {}

    /** Applies a properties file. Names are case-insensitive and may have the prefix {@code gramme.}. */
    static void load(GrammeClient.Builder builder, Path file) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(readText(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(FileErrors.describe(file.toString(), e), e);
        }
        Map<String, String> settings = new LinkedHashMap<>();
        for (String propertyName : properties.stringPropertyNames()) {
            String name = canonicalName(propertyName);
            if (name == null) {
                String hint = Suggestions.didYouMean(propertyName, SETTERS.keySet());
                // A line that holds only a token is a name without a value.
                boolean isSecret =
                        properties.getProperty(propertyName).matches("=*") && Redaction.mayBeSecret(propertyName);
                String redacted = isSecret ? Redaction.MASK : Redaction.redact(propertyName);
                throw new IllegalArgumentException(file + " has an unknown setting " + redacted + "; "
                        + (hint.isEmpty() ? "valid settings are " + String.join(", ", SETTERS.keySet()) : hint));
            }
            String value = properties.getProperty(propertyName).strip();
            settings.put(name, FILE_SETTINGS.contains(name) && !value.isEmpty() ? resolveFile(file, value) : value);
        }
        apply(builder, settings, name -> name + " in " + file);
    }

    /** Reads the file as UTF-8 or UTF-16, falling back to Latin-1, the traditional encoding of properties. */
    private static String readText(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        try {
            return TextDecoding.decode(bytes);
        } catch (IOException notUnicode) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    private static @Nullable String canonicalName(String propertyName) {
        String normalized =
                normalize(propertyName.startsWith(PREFIX) ? propertyName.substring(PREFIX.length()) : propertyName);
        return SETTERS.keySet().stream()
                .filter(name -> normalize(name).equals(normalized))
                .findFirst()
                .orElse(null);
    }

    private static String normalize(String name) {
        return name.replace("-", "").replace("_", "").toLowerCase(Locale.ROOT);
    }

    /** Resolves a file name against the settings file's directory, if the file exists there. */
    private static String resolveFile(Path settings, String name) {
        Path sibling = settings.toAbsolutePath().resolveSibling(name);
        return Files.exists(sibling) ? sibling.toString() : name;
    }

    /** Applies environment variables such as {@code GRAMME_ENDPOINTS}. */
    static void applyEnvironment(GrammeClient.Builder builder, Map<String, String> variables) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String name : SETTERS.keySet()) {
            String value = variables.get(variableName(name));
            if (value != null) {
                settings.put(name, value.strip());
            }
        }
        apply(builder, settings, SavedSettings::variableName);
    }

    /** Returns the error message for an environment without endpoints. */
    static String noEndpointMessage(Map<String, String> variables) {
        String suggestion = variables.keySet().stream()
                .filter(name -> name.startsWith(VARIABLE_PREFIX + "E"))
                .findFirst()
                .map(name -> ", but " + name + " is")
                .orElse("");
        return "GRAMME_ENDPOINTS is not set" + suggestion
                + ": set it to the data addresses of some nodes, such as http://10.0.0.1:7070,http://10.0.0.2:7070";
    }

    private static String variableName(String name) {
        return VARIABLE_PREFIX + name.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /** Describes the source of a setting, for error messages. */
    private interface Origin {
        String of(String name);
    }

    private static void apply(GrammeClient.Builder builder, Map<String, String> settings, Origin origin) {
        settings.values().removeIf(String::isEmpty);
        SETTERS.forEach((name, setter) -> {
            String value = settings.get(name);
            if (value != null) {
                apply(builder, setter, value, origin.of(name));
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
            GrammeClient.Builder builder, BiConsumer<GrammeClient.Builder, String> setter, String value, String name) {
        try {
            setter.accept(builder, value);
        } catch (NumberFormatException notAnInteger) {
            throw new IllegalArgumentException(name + " is not an integer: " + value, notAnInteger);
        } catch (IllegalArgumentException e) {
            // Even an invalid token is a secret, so it must not appear in the message.
            String valueText =
                    name.toLowerCase(Locale.ROOT).contains("token") ? "" : " is " + Redaction.redactUrl(value);
            throw new IllegalArgumentException(name + valueText + ": " + e.getMessage(), e);
        }
    }

    private static Duration parseDuration(String text) {
        return Duration.ofMillis(Units.parseMillis(text));
    }
}
