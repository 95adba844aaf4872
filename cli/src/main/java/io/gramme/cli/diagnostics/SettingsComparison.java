package io.gramme.cli.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.cluster.TokenCommand;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Finds the settings and the configured access tokens that differ between nodes. Each node decides which of its settings
 * must be equal, so this class knows none of them.
 */
final class SettingsComparison {
    private static final String TOKEN = "token ";
    private static final Value ABSENT = new Value("", "absent");

    /** By node, and then by key. */
    private final Map<String, Map<String, Value>> values = new TreeMap<>();

    private final List<String> olderNodes = new ArrayList<>();

    /** @param identity equal for values that have the same effect */
    private record Value(String identity, String text) {}

    void add(String name, AdminClient node, CliResponse config) {
        if (!config.isSuccess() || !config.json().has("shared")) {
            olderNodes.add(name);
            return;
        }
        Map<String, Value> ofNode = new TreeMap<>();
        JsonNode document = config.json();
        for (JsonNode setting : document.path("settings")) {
            String key = setting.path("key").asText();
            JsonNode shared = document.path("shared").path(key);
            // The cluster's name has a check of its own.
            if (shared.isTextual() && !key.equals("cluster.name")) {
                String text = setting.path("value").asText();
                // A secret is masked, or is in a file.
                boolean isHidden = text.isEmpty() || text.equals("***");
                String identity = shared.asText();
                ofNode.put(key, new Value(identity, identity.isEmpty() ? "not set" : isHidden ? identity : text));
            }
        }
        for (JsonNode token : node.fetch(TokenCommand.ROUTE).path("tokens")) {
            if (TokenCommand.isConfigured(token)) {
                String definition = TokenCommand.definition(token);
                ofNode.put(TOKEN + token.path("name").asText(), new Value(definition, definition));
            }
        }
        values.put(name, ofNode);
    }

    List<Finding> findings() {
        Set<String> keys = new TreeSet<>();
        values.values().forEach(ofNode -> keys.addAll(ofNode.keySet()));
        List<Finding> findings = new ArrayList<>();
        for (String key : keys) {
            List<String> variants = variants(key);
            if (variants.size() > 1) {
                findings.add(Finding.warn(
                        "settings",
                        key + " differs: " + String.join("; ", variants),
                        key.startsWith(TOKEN)
                                ? "give all nodes the same auth.tokens or auth.tokensFile, then send them SIGHUP"
                                : "give all nodes the same value, then restart those that you changed, one at a time"));
            }
        }
        String skipped =
                olderNodes.isEmpty() ? "" : "; an older release cannot be compared: " + String.join(", ", olderNodes);
        return findings.isEmpty()
                ? List.of(Finding.ok("settings", "no differences between the nodes" + skipped))
                : findings;
    }

    /** Describes each distinct value with its nodes. A node's release may lack a setting, which is no difference. */
    private List<String> variants(String key) {
        Map<String, String> variants = new LinkedHashMap<>();
        values.forEach((node, ofNode) -> {
            if (ofNode.containsKey(key) || key.startsWith(TOKEN)) {
                Value value = ofNode.getOrDefault(key, ABSENT);
                variants.merge(value.identity, value.text + " on " + node, (earlier, _) -> earlier + ", " + node);
            }
        });
        return List.copyOf(variants.values());
    }
}
