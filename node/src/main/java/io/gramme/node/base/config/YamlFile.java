package io.gramme.node.base.config;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads a YAML document literally. Scalars remain strings, which avoids YAML 1.1's octal, sexagesimal and on/off
 * conversions, and each value keeps its line number. Tags never construct objects.
 */
final class YamlFile {
    private static final int MAX_CHARACTERS = 1 << 20;

    /** Unicode spaces and invisible characters that YAML treats as text. They often arrive by copy and paste. */
    private static final Pattern INVISIBLE_CHARACTER = Pattern.compile("[\\p{Zs}\\u200B\\u2060\\uFEFF&&[^ ]]");

    private final String name;
    private final List<ConfigError> errors;

    /** @param errors receives the errors */
    YamlFile(String name, List<ConfigError> errors) {
        this.name = name;
        this.errors = errors;
    }

    /** The document's root, or {@code null} if the document is empty or malformed. The latter adds an error. */
    @Nullable
    Node root(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setCodePointLimit(MAX_CHARACTERS);
        options.setNestingDepthLimit(10);
        options.setMaxAliasesForCollections(10);
        try {
            return new Yaml(new SafeConstructor(options)).compose(new StringReader(text));
        } catch (YAMLException e) {
            int line = YamlErrors.line(e, text);
            errors.add(new ConfigError(
                    line == 0 ? name : name + ":" + line, "", "", "is not valid YAML: " + YamlErrors.explain(e)));
        } catch (IllegalArgumentException e) {
            errors.add(new ConfigError(name, "", "", "is not valid YAML: an escape sequence is not a character"));
        }
        return null;
    }

    /** For a document that has errors, adds one that locates the first invisible character, a likely cause. */
    void reportHiddenCharacters(String text) {
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            Matcher hidden = INVISIBLE_CHARACTER.matcher(lines.get(i));
            if (hidden.find() && !lines.get(i).strip().startsWith("#")) {
                String code = String.format(
                        Locale.ROOT, "U+%04X", (int) hidden.group().charAt(0));
                errors.add(new ConfigError(
                        name + ":" + (i + 1),
                        "",
                        "",
                        "character " + (hidden.start() + 1) + " looks like a space but is not one (" + code
                                + "); replace it with a space"));
                return;
            }
        }
    }

    /** The entries of a mapping. Adds an error for any other node, a non-scalar key or a duplicate key. */
    Map<String, Node> mapping(String key, Node node) {
        Map<String, Node> entries = new LinkedHashMap<>();
        if (node instanceof MappingNode mapping) {
            for (NodeTuple entry : mapping.getValue()) {
                addEntry(entries, key, entry);
            }
        } else if (!isNull(node)) {
            errors.add(new ConfigError(key, "", location(node), "must be a mapping of names to values"));
        }
        return entries;
    }

    private void addEntry(Map<String, Node> entries, String key, NodeTuple entry) {
        if (!(entry.getKeyNode() instanceof ScalarNode scalar)) {
            errors.add(new ConfigError(key, "", location(entry.getKeyNode()), "keys must be plain strings"));
        } else if (entries.putIfAbsent(scalar.getValue(), entry.getValueNode()) != null) {
            String fullKey = key.isEmpty() ? scalar.getValue() : key + "." + scalar.getValue();
            errors.add(new ConfigError(fullKey, "", location(scalar), "is specified twice"));
        }
    }

    /** A scalar's text, or a list's scalars joined by commas; {@code null} after reporting an error. */
    @Nullable
    String text(String key, Node node) {
        if (node instanceof ScalarNode scalar) {
            return isNull(node) ? "" : scalar.getValue();
        }
        if (node instanceof SequenceNode) {
            return String.join(",", texts(key, node));
        }
        errors.add(new ConfigError(key, "", location(node), "must be one value, not a mapping"));
        return null;
    }

    /** The texts of a list of scalars. Adds an error for each element that is not a scalar. */
    List<String> texts(String key, Node node) {
        List<String> texts = new ArrayList<>();
        for (Node element : elements(key, node)) {
            if (element instanceof ScalarNode scalar) {
                texts.add(scalar.getValue());
            } else {
                errors.add(new ConfigError(key, "", location(element), "must be a list of plain strings"));
            }
        }
        return texts;
    }

    /** The elements of a list. Adds an error for any other node. */
    List<Node> elements(String key, Node node) {
        if (node instanceof SequenceNode sequence) {
            return sequence.getValue();
        }
        if (!isNull(node)) {
            errors.add(new ConfigError(key, "", location(node), "must be a list"));
        }
        return List.of();
    }

    /** The node's location, such as {@code gramme.yaml:4}. */
    String location(Node node) {
        return name + ":" + (node.getStartMark().getLine() + 1);
    }

    static boolean isNull(Node node) {
        return Tag.NULL.equals(node.getTag());
    }
}
