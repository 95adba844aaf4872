package io.gramme.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.cli.local.SpareOption;
import io.gramme.cli.local.ThisMachine;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The operator's changes to the first machine that a join code copies to another machine. Every setting is copied
 * unless it is known to describe one machine, so a setting of a later release cannot be forgotten.
 *
 * @param settings the values by key, such as {@code tls.mode}
 * @param files the contents by name, for the files that differ from what the rest of the code generates
 * @param omitted the settings that were changed but cannot be copied, each with the reason
 */
record SharedSettings(SortedMap<String, JsonNode> settings, SortedMap<String, String> files, List<String> omitted) {
    /** Marks an admin port that is closed to the network. The new node keeps its own port number. */
    static final String LOOPBACK_ADMIN_KEY = "listen.admin";

    /** The keys that are generated for each node. Their secrets and tokens are copied as files. */
    private static final Set<String> GENERATED_KEYS = Set.of(
            "cluster.name",
            "cluster.seeds",
            "cluster.secret",
            "cluster.secretFile",
            "cluster.previousSecret",
            "cluster.previousSecretFile",
            JoinContacts.SETTING,
            "node.name",
            "node.region",
            "node.zone",
            "node.dataDir",
            "listen.data",
            "listen.admin",
            "listen.peer",
            "listen.advertise",
            "tls.cert",
            "tls.key",
            "tls.clientCa",
            "auth.tokens",
            "auth.tokensFile");

    /** The only files that a join code may write, with the setting that each one represents. */
    private static final Map<String, String> SETTING_BY_FILE = Map.of(
            SetupFiles.SECRET_FILE, "cluster.secret",
            SetupFiles.PREVIOUS_SECRET_FILE, "cluster.previousSecret",
            SetupFiles.TOKENS_FILE, "auth.tokens",
            SetupFiles.TOKEN_FILE, SetupFiles.TOKEN_FILE,
            SetupFiles.CLIENT_CA_FILE, "tls.clientCa",
            CaFiles.CERTIFICATE_FILE, CaFiles.CERTIFICATE_FILE);

    static SharedSettings none() {
        return new SharedSettings(new TreeMap<>(), new TreeMap<>(), List.of());
    }

    /** Collects the differences between a node and one that is generated for the cluster. */
    static SharedSettings of(InstalledNode node, NodeSetup.Cluster cluster, List<String> alsoOmitted) {
        SortedMap<String, JsonNode> settings = new TreeMap<>();
        List<String> omitted = new ArrayList<>(alsoOmitted);
        for (Map.Entry<String, JsonNode> section : node.settings().properties()) {
            for (Map.Entry<String, JsonNode> setting : section.getValue().properties()) {
                String key = section.getKey() + "." + setting.getKey();
                if (GENERATED_KEYS.contains(key)) {
                    continue;
                }
                if (key.startsWith("node.")) {
                    omitted.add(key + " (describes one machine)");
                } else if (key.endsWith("File") || key.endsWith(".file")) {
                    omitted.add(key + " (names a local file)");
                } else {
                    settings.put(key, setting.getValue());
                }
            }
        }
        if (ThisMachine.isLoopback(node.listenHost("admin")) && !ThisMachine.isLoopback(node.listenHost("data"))) {
            settings.put(LOOPBACK_ADMIN_KEY, new TextNode("127.0.0.1"));
        }
        SortedMap<String, String> files = node.sharedFiles();
        SetupFiles.sharedFiles(cluster).forEach((name, generated) -> {
            if (generated.strip().equals(files.getOrDefault(name, generated).strip())) {
                files.remove(name);
            }
        });
        return new SharedSettings(settings, files, omitted);
    }

    /** Adds the delay of a spare, unless it is empty. It travels with these settings, but is not a copied one. */
    SharedSettings withReplaceAfter(String delay) {
        SortedMap<String, JsonNode> all = new TreeMap<>(settings);
        if (!delay.isEmpty()) {
            all.put(SpareOption.SETTING, new TextNode(delay));
        }
        return new SharedSettings(all, files, omitted);
    }

    /** Adds the {@link JoinContacts}, unless there are none. They are not a copied setting either. */
    SharedSettings withContacts(List<String> contacts) {
        SortedMap<String, JsonNode> all = new TreeMap<>(settings);
        if (!contacts.isEmpty()) {
            all.put(JoinContacts.SETTING, Json.of(contacts));
        }
        return new SharedSettings(all, files, omitted);
    }

    boolean isEmpty() {
        return settings.isEmpty() && files.isEmpty() && omitted.isEmpty();
    }

    /** The names of the copied settings. */
    List<String> names() {
        List<String> names = new ArrayList<>(settings.keySet());
        files.keySet().forEach(file -> names.add(settingOf(file)));
        names.removeAll(List.of(SpareOption.SETTING, JoinContacts.SETTING));
        names.sort(null);
        return names;
    }

    /** The setting that a shared file represents, for messages. */
    static String settingOf(String file) {
        return SETTING_BY_FILE.getOrDefault(file, file);
    }

    String toJson() {
        ObjectNode document = Json.object();
        document.putObject("settings").setAll(settings);
        files.forEach(document.putObject("files")::put);
        omitted.forEach(document.putArray("omitted")::add);
        return Json.compact(document);
    }

    static SharedSettings fromJson(byte[] json) throws IOException {
        JsonNode document = Json.read(json);
        SortedMap<String, JsonNode> settings = new TreeMap<>();
        for (Map.Entry<String, JsonNode> setting : document.path("settings").properties()) {
            if (!setting.getKey().matches("\\w+\\.\\w+")) {
                throw new IOException("it contains an invalid setting name");
            }
            settings.put(setting.getKey(), setting.getValue());
        }
        SortedMap<String, String> files = new TreeMap<>();
        for (Map.Entry<String, JsonNode> file : document.path("files").properties()) {
            if (!SETTING_BY_FILE.containsKey(file.getKey())) {
                throw new IOException("it contains an unknown file");
            }
            files.put(file.getKey(), file.getValue().asText());
        }
        List<String> omitted = new ArrayList<>();
        document.path("omitted").forEach(setting -> omitted.add(setting.asText()));
        return new SharedSettings(settings, files, omitted);
    }
}
