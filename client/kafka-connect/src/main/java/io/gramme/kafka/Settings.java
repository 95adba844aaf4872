package io.gramme.kafka;

import io.gramme.client.GrammeClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.types.Password;

/** The parsed settings of a connector. Immutable. */
final class Settings {
    private final AbstractConfig values;
    private final String prefix;

    private Settings(Map<String, String> properties) {
        this.values = new AbstractConfig(SettingDefinitions.create(), properties, false);
        // Kafka trims the strings that it parses, which would select more keys.
        this.prefix = Objects.requireNonNullElse(properties.get(SettingDefinitions.PREFIX), "");
    }

    /** @throws ConfigException if a setting is missing, or has the wrong type or range */
    static Settings of(Map<String, String> properties) {
        return new Settings(properties);
    }

    String bucket() {
        return text(SettingDefinitions.BUCKET);
    }

    String prefix() {
        return prefix;
    }

    int partCount() {
        return values.getInt(SettingDefinitions.PARTS);
    }

    boolean startsWithCopy() {
        return text(SettingDefinitions.FROM).equalsIgnoreCase("start");
    }

    boolean copiesWhenTooOld() {
        return text(SettingDefinitions.ON_CURSOR_TOO_OLD).equalsIgnoreCase("copy");
    }

    String topic() {
        return text(SettingDefinitions.TOPIC);
    }

    boolean writesBytes() {
        return text(SettingDefinitions.VALUE_FORMAT).equalsIgnoreCase("bytes");
    }

    String heartbeatTopic() {
        String topic = text(SettingDefinitions.HEARTBEAT_TOPIC);
        return topic.isEmpty() ? topic() + "-heartbeats" : topic;
    }

    Duration heartbeatInterval() {
        return Duration.ofMillis(values.getInt(SettingDefinitions.HEARTBEAT_INTERVAL));
    }

    /** Returns a builder with all connection settings. Reads the TLS files, but does not connect. */
    GrammeClient.Builder clientBuilder() {
        GrammeClient.Builder builder = GrammeClient.builder();
        addEndpoints(builder);
        addRegion(builder);
        addToken(builder);
        addTrustedCas(builder);
        addCertificate(builder);
        return builder;
    }

    void addEndpoints(GrammeClient.Builder builder) {
        builder.endpoint(text(SettingDefinitions.ENDPOINTS));
    }

    void addRegion(GrammeClient.Builder builder) {
        String region = text(SettingDefinitions.REGION);
        if (!region.isEmpty()) {
            builder.region(region);
        }
    }

    void addToken(GrammeClient.Builder builder) {
        Password token = values.getPassword(SettingDefinitions.TOKEN);
        builder.token(token == null ? null : token.value());
    }

    void addTrustedCas(GrammeClient.Builder builder) {
        String file = text(SettingDefinitions.CA);
        if (!file.isEmpty()) {
            builder.trust(Path.of(file));
        }
    }

    void addCertificate(GrammeClient.Builder builder) {
        String certificate = text(SettingDefinitions.CERT);
        String key = text(SettingDefinitions.KEY);
        if (!certificate.isEmpty()) {
            builder.certificate(Path.of(certificate), Path.of(key.isEmpty() ? certificate : key));
        } else if (!key.isEmpty()) {
            throw new IllegalArgumentException("it is missing, but " + SettingDefinitions.KEY + " is set; set both");
        }
    }

    private String text(String name) {
        return Objects.requireNonNullElse(values.getString(name), "");
    }
}
