package io.gramme.node.base.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The parsed value of every setting. An invalid value is reported as an error and replaced by the default. */
final class Values {
    private final Map<String, RawValue> raw;
    private final List<ConfigError> errors;
    private final Map<String, Object> values = new HashMap<>();
    private final Set<String> invalidKeys = new HashSet<>();

    Values(Map<String, RawValue> raw, List<ConfigError> errors) {
        this.raw = raw;
        this.errors = errors;
        for (Setting<?> setting : Schema.ALL) {
            values.put(setting.key(), parse(setting));
        }
    }

    private Object parse(Setting<?> setting) {
        RawValue rawValue = raw.get(setting.key());
        if (rawValue != null) {
            try {
                return setting.type().parser().apply(rawValue.text().strip());
            } catch (IllegalArgumentException | ArithmeticException e) {
                String redacted = MisplacedSecrets.redactValue(setting, rawValue.text());
                String detail = e instanceof ArithmeticException || e.getMessage() == null ? "" : e.getMessage();
                String problem = "must be " + setting.type().expected() + (detail.isEmpty() ? "" : "; " + detail);
                addError(setting, redacted, rawValue.origin(), problem);
            }
        }
        return setting.type().parser().apply(setting.defaultText());
    }

    private void addError(Setting<?> setting, String redacted, String origin, String problem) {
        invalidKeys.add(setting.key());
        errors.add(new ConfigError(setting.key(), redacted, origin, problem));
    }

    /** The value of a setting. The cast is safe because the setting's own type produced the value. */
    @SuppressWarnings("unchecked")
    <T> T get(Setting<T> setting) {
        Object value = values.get(setting.key());
        if (value == null) {
            throw new IllegalStateException("setting " + setting.key() + " is not in the schema");
        }
        return (T) value;
    }

    /** Whether all of these settings are valid so far, so that a cross-check between them is meaningful. */
    boolean isValid(Setting<?>... settings) {
        for (Setting<?> setting : settings) {
            if (invalidKeys.contains(setting.key())) {
                return false;
            }
        }
        return true;
    }

    boolean isSet(Setting<?> setting) {
        return isSet(setting.key());
    }

    boolean isSet(String key) {
        RawValue rawValue = raw.get(key);
        return rawValue != null && !rawValue.text().isBlank();
    }

    /** Reports an error for a value that parsed but failed a later check. */
    void reject(Setting<?> setting, String problem) {
        RawValue rawValue = raw.get(setting.key());
        String text = rawValue == null ? setting.defaultText() : rawValue.text();
        addError(
                setting,
                MisplacedSecrets.redactValue(setting, text),
                rawValue == null ? "default" : rawValue.origin(),
                problem);
    }

    /** Every setting with text and origin, in the schema's order. */
    List<ConfigResult.EffectiveSetting> effectiveSettings() {
        List<ConfigResult.EffectiveSetting> effective = new ArrayList<>();
        for (Setting<?> setting : Schema.ALL) {
            RawValue rawValue = raw.getOrDefault(setting.key(), new RawValue(setting.defaultText(), "default"));
            // A file that is not in use is never read, so its setting may hold a key without causing an error.
            boolean hide = (setting.secret() && !rawValue.text().isBlank())
                    || rawValue.text().contains("PRIVATE KEY-----");
            effective.add(new ConfigResult.EffectiveSetting(
                    setting.key(), hide ? "***" : rawValue.text().strip(), rawValue.origin()));
        }
        return effective;
    }
}
