package io.gramme.kafka;

import io.gramme.client.GrammeClient;
import io.gramme.common.text.Suggestions;
import io.gramme.ring.Key;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;

/** Validates a connector's settings without contacting the cluster, and attributes each problem to its setting. */
final class SettingChecks {
    private static final Pattern TOPIC_NAME = Pattern.compile("(?!\\.\\.?$)[A-Za-z0-9._-]{1,249}");

    private final Map<String, ConfigValue> results = new TreeMap<>();

    private SettingChecks() {}

    static Config validate(Map<String, String> properties) {
        SettingChecks checks = new SettingChecks();
        ConfigDef definitions = SettingDefinitions.create();
        checks.results.putAll(definitions.validateAll(properties));
        checks.rejectNulls(properties, definitions.names());
        if (checks.results.values().stream()
                .allMatch(result -> result.errorMessages().isEmpty())) {
            checks.checkValues(Settings.of(properties));
        }
        checks.rejectUnknown(properties.keySet(), definitions.names());
        return new Config(List.copyOf(checks.results.values()));
    }

    /** @throws ConfigException with all problems */
    static void requireValid(Map<String, String> properties) {
        List<String> problems = new ArrayList<>();
        validate(properties).configValues().forEach(result -> problems.addAll(result.errorMessages()));
        if (!problems.isEmpty()) {
            throw new ConfigException(String.join("\n", problems));
        }
    }

    /** A JSON null would otherwise replace the default. */
    private void rejectNulls(Map<String, String> properties, Set<String> known) {
        properties.forEach((name, value) -> {
            if (value == null && known.contains(name)) {
                reject(name, "it is null; give a value or omit the setting");
            }
        });
    }

    /** Connect ignores unknown settings, so a mistyped prefix would silently publish the whole bucket. */
    private void rejectUnknown(Set<String> configured, Set<String> known) {
        for (String name : configured) {
            if (name.startsWith(SettingDefinitions.NAMESPACE) && !known.contains(name)) {
                String suggestion = Suggestions.didYouMean(name, known);
                reject(name, "there is no such setting; " + (suggestion.isEmpty() ? "remove it" : suggestion));
            }
        }
    }

    private void checkValues(Settings settings) {
        GrammeClient.Builder builder = GrammeClient.builder();
        check(SettingDefinitions.ENDPOINTS, () -> settings.addEndpoints(builder));
        check(SettingDefinitions.REGION, () -> settings.addRegion(builder));
        check(SettingDefinitions.TOKEN, () -> settings.addToken(builder));
        check(SettingDefinitions.CA, () -> settings.addTrustedCas(builder));
        check(SettingDefinitions.CERT, () -> settings.addCertificate(builder));
        checkLength(SettingDefinitions.BUCKET, settings.bucket(), Key.MAX_BUCKET_BYTES);
        checkLength(SettingDefinitions.PREFIX, settings.prefix(), Key.MAX_KEY_BYTES);
        if (checkTopic(SettingDefinitions.TOPIC, settings.topic())) {
            checkTopic(SettingDefinitions.HEARTBEAT_TOPIC, settings.heartbeatTopic());
        }
        if (settings.heartbeatTopic().equals(settings.topic())) {
            reject(
                    SettingDefinitions.HEARTBEAT_TOPIC,
                    "'" + settings.topic() + "' also receives the changes; choose another topic");
        }
    }

    private void check(String name, Runnable applySetting) {
        try {
            applySetting.run();
        } catch (IllegalArgumentException | UncheckedIOException e) {
            reject(name, String.valueOf(e.getMessage()));
        }
    }

    private void checkLength(String name, String value, int maxBytes) {
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > maxBytes) {
            reject(name, "it has " + bytes + " bytes; use at most " + maxBytes);
        }
    }

    private boolean checkTopic(String name, String topic) {
        boolean valid = TOPIC_NAME.matcher(topic).matches();
        if (!valid) {
            reject(name, "'" + topic + "' is not a topic name; use 1 to 249 ASCII letters, digits, '.', '_' and '-'");
        }
        return valid;
    }

    private void reject(String name, String problem) {
        results.computeIfAbsent(name, ConfigValue::new).addErrorMessage("Invalid " + name + ": " + problem);
    }
}
