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
    private final List<Fault> faults;
    private final Map<String, Object> values = new HashMap<>();
    private final Set<String> faulty = new HashSet<>();

    Values(Map<String, RawValue> raw, List<Fault> faults) {
        this.raw = raw;
        this.faults = faults;
        for (Setting<?> setting : Schema.ALL) {
            values.put(setting.key(), read(setting));
        }
    }

    private Object read(Setting<?> setting) {
        RawValue rawValue = raw.get(setting.key());
        if (rawValue != null) {
            try {
                return setting.type().read().apply(rawValue.text().strip());
            } catch (IllegalArgumentException | ArithmeticException wrong) {
                String redacted = MisplacedSecrets.value(setting, rawValue.text());
                String more =
                        wrong instanceof ArithmeticException || wrong.getMessage() == null ? "" : wrong.getMessage();
                String problem = "must be " + setting.type().expected() + (more.isEmpty() ? "" : "; " + more);
                fault(setting, redacted, rawValue.origin(), problem);
            }
        }
        return setting.type().read().apply(setting.defaultText());
    }

    private void fault(Setting<?> setting, String redacted, String origin, String problem) {
        faulty.add(setting.key());
        faults.add(new Fault(setting.key(), redacted, origin, problem));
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
    boolean readable(Setting<?>... settings) {
        for (Setting<?> setting : settings) {
            if (faulty.contains(setting.key())) {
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
    void refuse(Setting<?> setting, String problem) {
        RawValue rawValue = raw.get(setting.key());
        String text = rawValue == null ? setting.defaultText() : rawValue.text();
        fault(
                setting,
                MisplacedSecrets.value(setting, text),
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
