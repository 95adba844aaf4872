package io.gramme.node.base.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The parsed value of every setting, for comparisons in which neither a value's notation nor its source matters.
 * Immutable.
 */
public final class ParsedSettings {
    /** The settings that describe one node or its machine. All others, including new ones, should be equal on all nodes. */
    static final List<Setting<?>> LOCAL = List.of(
            Schema.BOOTSTRAP_EXPECT,
            Schema.SECRET_FILE,
            Schema.PREVIOUS_SECRET_FILE,
            Schema.CONTACTS,
            Schema.MEMBER_FILE,
            Schema.NODE_NAME,
            Schema.REGION,
            Schema.ZONE,
            Schema.WEIGHT,
            Schema.REPLACE_AFTER,
            Schema.DATA_DIR,
            Schema.SHARDS,
            Schema.LISTEN_DATA,
            Schema.LISTEN_ADMIN,
            Schema.LISTEN_PEER,
            Schema.ADVERTISE,
            Schema.INSECURE,
            Schema.TLS_CERT,
            Schema.TLS_KEY,
            Schema.SEGMENT_SIZE,
            Schema.HIGH_WATERMARK,
            Schema.MAX_HEADROOM,
            Schema.HINTS_MAX_BYTES,
            Schema.REPAIR_THROTTLE,
            Schema.REGIONS_THROTTLE,
            Schema.REGIONS_EMULATION,
            Schema.MAX_CONNECTIONS,
            Schema.MAX_INFLIGHT,
            Schema.MAX_FEEDS,
            Schema.TOKENS_FILE,
            Schema.LOG_LEVEL,
            Schema.LOG_FORMAT,
            Schema.LOG_FILE,
            Schema.TRACES_ENDPOINT,
            Schema.TRACES_HEADERS);

    private final Map<String, Object> values = new HashMap<>();

    /** @param cluster supplies the secrets, which may have been read from files */
    ParsedSettings(Values parsed, GrammeConfig.Cluster cluster) {
        Schema.ALL.forEach(setting -> values.put(setting.key(), parsed.get(setting)));
        values.put(Schema.SECRET.key(), cluster.secret());
        values.put(Schema.PREVIOUS_SECRET.key(), cluster.previousSecret());
    }

    /** Returns the keys of the settings that have another value in a later configuration. */
    public List<String> changedIn(ParsedSettings later) {
        return Schema.ALL.stream()
                .map(Setting::key)
                .filter(key -> !Objects.equals(values.get(key), later.values.get(key)))
                .toList();
    }

    /**
     * Returns, by key, an opaque text for each setting that is not local. Two nodes agree on a setting if their texts
     * are equal.
     *
     * @param withSecrets whether to include the {@linkplain Secret#fingerprint fingerprints} of secrets
     */
    public Map<String, String> shared(boolean withSecrets) {
        Map<String, String> shared = new HashMap<>();
        for (Setting<?> setting : Schema.ALL) {
            if (!LOCAL.contains(setting) && (withSecrets || !setting.secret())) {
                shared.put(setting.key(), comparable(Objects.requireNonNull(values.get(setting.key()))));
            }
        }
        // The path is local, but whether clients need a certificate is not.
        shared.computeIfPresent(Schema.TLS_CLIENT_CA.key(), (key, path) -> path.isEmpty() ? "" : "set");
        return shared;
    }

    private static String comparable(Object value) {
        if (value instanceof Optional<?> optional) {
            return optional.map(ParsedSettings::comparable).orElse("");
        } else if (value instanceof List<?> list) {
            return String.join(",", list.stream().map(String::valueOf).sorted().toList());
        }
        return value instanceof Secret secret ? "fingerprint " + secret.fingerprint() : value.toString();
    }
}
