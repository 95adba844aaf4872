package io.gramme.testkit;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;

/** Renders settings with dotted names as a {@code gramme.yaml} file. */
final class NodeYaml {
    private NodeYaml() {}

    /** Returns the value of {@code auth.tokens} for one token with all permissions. */
    static String tokens(String secret) {
        try {
            byte[] hash = MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8));
            return "[{name: testkit, hash: \"sha256:" + HexFormat.of().formatHex(hash)
                    + "\", allow: [read, write, admin, backup]}]";
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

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
