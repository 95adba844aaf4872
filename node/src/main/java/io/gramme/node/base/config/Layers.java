package io.gramme.node.base.config;

import io.gramme.common.text.Suggestions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;

/** Merges the file, the environment and the flags. An unknown key is an error that suggests the closest known key. */
final class Layers {
    private static final String PREFIX = "GRAMME_";
    /** Variables that Kubernetes injects for a service whose name begins with "gramme-". They are ignored. */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_[0-9]+_.*)?)");

    private final List<ConfigError> errors;
    private final List<String> knownKeys = Schema.keys();
    private final Set<String> acceptedKeys = acceptedKeys(knownKeys);
    private final Map<String, RawValue> values = new HashMap<>();
    private @Nullable Node tokens;

    Layers(List<ConfigError> errors) {
        this.errors = errors;
    }

    private static Set<String> acceptedKeys(List<String> knownKeys) {
        Set<String> acceptedKeys = new TreeSet<>(knownKeys);
        acceptedKeys.addAll(Schema.OBSOLETE.keySet());
        return acceptedKeys;
    }

    /** The explicitly set values, by key. */
    Map<String, RawValue> values() {
        return values;
    }

    /** The file's list of tokens, if it has one. */
    @Nullable
    Node tokens() {
        return tokens;
    }

    void applyFile(YamlFile file, String text) {
        Node root = file.root(text);
        if (root == null) {
            return;
        }
        file.mapping("", root).forEach((section, node) -> {
            String shorthandKey =
                    node instanceof ScalarNode && !YamlFile.isNull(node) ? Schema.SHORTHANDS.get(section) : null;
            if (shorthandKey != null) {
                applyEntry(file, shorthandKey, node);
            } else if (knownKeys.stream().noneMatch(key -> key.startsWith(section + "."))) {
                errors.add(unknownKeyError(section, file.location(node), sections()));
            } else {
                file.mapping(section, node).forEach((name, value) -> applyEntry(file, section + "." + name, value));
            }
        });
    }

    private void applyEntry(YamlFile file, String key, Node node) {
        if (key.equals(Schema.TOKENS)) {
            tokens = node;
        } else if (key.equals(Schema.TRACES_HEADERS.key()) && node instanceof MappingNode) {
            StringJoiner entries = new StringJoiner(",");
            file.mapping(key, node)
                    .forEach((name, value) -> entries.add(
                            TraceHeaders.formatEntry(name, Objects.requireNonNullElse(file.text(key, value), ""))));
            values.put(key, new RawValue(entries.toString(), file.location(node)));
        } else if (!acceptedKeys.contains(key)) {
            errors.add(unknownKeyError(key, file.location(node), knownKeys));
        } else {
            String text = file.text(key, node);
            if (text != null) {
                values.put(key, new RawValue(text, file.location(node)));
            }
        }
    }

    void applyEnvironment(Map<String, String> variables) {
        Map<String, String> keys = new HashMap<>();
        for (String key : acceptedKeys) {
            keys.put(normalize(Setting.environmentVariable(key)), key);
        }
        Schema.SHORTHANDS.forEach((section, key) -> keys.put(normalize(Setting.environmentVariable(section)), key));
        Map<String, String> setBy = new HashMap<>();
        new TreeMap<>(variables).forEach((variable, text) -> {
            String key = variable.startsWith(PREFIX) ? keys.get(normalize(variable)) : null;
            if (key != null) {
                String other = setBy.putIfAbsent(key, variable);
                if (other != null) {
                    errors.add(new ConfigError(key, "", "environment " + variable, "is also set by " + other));
                }
                values.put(key, new RawValue(text, "environment " + variable));
            } else if (hasSectionPrefix(variable)
                    && !SERVICE_LINK.matcher(variable).matches()) {
                errors.add(unknownKeyError(
                        variable,
                        "environment",
                        Schema.ALL.stream().map(Setting::environmentVariable).toList()));
            }
        });
    }

    /** Other tools may also use the prefix GRAMME_, so only GRAMME_SECTION_ is reserved for settings. */
    private static boolean hasSectionPrefix(String variable) {
        return sections().stream()
                .anyMatch(section -> variable.startsWith(PREFIX + section.toUpperCase(Locale.ROOT) + "_"));
    }

    void applyFlags(Map<String, String> flags) {
        new TreeMap<>(flags).forEach((flag, text) -> {
            String key = Schema.SHORTHANDS.getOrDefault(flag, flag);
            if (key.equals(Schema.TOKENS)) {
                errors.add(new ConfigError(
                        key, "", "flag --" + key, "can be set only in the file or through auth.tokensFile"));
            } else if (!acceptedKeys.contains(key)) {
                errors.add(unknownKeyError(key, "flag --" + key, knownKeys));
            } else {
                values.put(key, new RawValue(text, "flag --" + key));
            }
        });
    }

    private static ConfigError unknownKeyError(String key, String origin, List<String> candidates) {
        String name = key.substring(key.lastIndexOf('.') + 1);
        String hint = candidates.stream()
                .filter(candidate -> candidate.endsWith("." + name))
                .findFirst()
                .map(match -> "did you mean " + match + "?")
                .orElseGet(() -> Suggestions.didYouMean(key, candidates));
        String redacted = MisplacedSecrets.redactKey(key);
        return new ConfigError(
                redacted, "", origin.replace(key, redacted), hint.isEmpty() ? "unknown key" : "unknown key; " + hint);
    }

    private static List<String> sections() {
        List<String> sections = new ArrayList<>();
        for (Setting<?> setting : Schema.ALL) {
            if (!sections.contains(setting.section())) {
                sections.add(setting.section());
            }
        }
        return sections;
    }

    private static String normalize(String variable) {
        return variable.replace("_", "").toUpperCase(Locale.ROOT);
    }
}
