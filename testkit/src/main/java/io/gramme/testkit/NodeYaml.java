package io.gramme.testkit;

import java.util.Map;
import java.util.TreeMap;

/** Renders settings with dotted names as a {@code gramme.yaml} file. */
final class NodeYaml {
    private NodeYaml() {}

    /**
     * Returns the YAML text.
     *
     * @param settings values by {@code section.key}; a value that begins with {@code [} is a list
     */
    static String render(Map<String, String> settings) {
        StringBuilder text = new StringBuilder();
        String section = "";
        for (Map.Entry<String, String> setting : new TreeMap<>(settings).entrySet()) {
            String[] name = setting.getKey().split("\\.", 2);
            if (name.length != 2) {
                throw new IllegalArgumentException(
                        setting.getKey() + " is not a valid setting name: use the form section.key, as in node.name");
            }
            if (!name[0].equals(section)) {
                section = name[0];
                text.append(section).append(":\n");
            }
            String value = setting.getValue();
            text.append("  ").append(name[1]).append(": ");
            boolean unquoted = value.startsWith("[") || value.matches("[A-Za-z0-9.]+");
            text.append(unquoted ? value : '"' + value + '"').append('\n');
        }
        return text.toString();
    }
}
