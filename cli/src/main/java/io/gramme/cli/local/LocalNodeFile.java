package io.gramme.cli.local;

import com.fasterxml.jackson.databind.node.TextNode;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes the {@code gramme.yaml} of a local node. The data directory is an absolute path, so that the node can be
 * started from any working directory. Each start updates the path in case the cluster's directory has moved.
 */
final class LocalNodeFile {
    /** Matches the setting as this class writes it: a quoted path, or plain {@code data}. */
    private static final Pattern DATA_DIR_SETTING =
            Pattern.compile("dataDir: (\"(?:[^\"\\\\]|\\\\.)*\"|data(?=[,}\\s]))");

    private LocalNodeFile() {}

    /**
     * Writes the file of a new node.
     *
     * @param seeds the nodes that it contacts to discover the cluster
     * @param nodeSettings further entries of the section {@code node}, each followed by a comma
     * @param emulated whether the cluster has an emulated network between its regions
     */
    static void create(LocalNode node, List<LocalNode> seeds, int replicas, String nodeSettings, boolean emulated)
            throws IOException {
        List<String> addresses =
                seeds.stream().map(seed -> '"' + seed.address(2) + '"').toList();
        Files.createDirectories(node.directory());
        Files.writeString(node.configFile(), """
                cluster: {name: local, seeds: [%s], bootstrapExpect: %s}
                node: {name: %s, %szone: a, dataDir: %s, shards: 1}
                listen: {data: "%s", admin: "%s", peer: "%s"}
                replication: {n: %s}
                %s""".formatted(
                        String.join(", ", addresses),
                        seeds.size(),
                        node.name(),
                        nodeSettings,
                        quoted(localDataDir(node)),
                        node.address(0),
                        node.address(1),
                        node.address(2),
                        replicas,
                        emulated ? "regions: {emulation: ../../" + LocalRegions.FILE_NAME + "}\n" : ""));
    }

    /** Returns an entry for {@link #create}, or nothing for an empty value. */
    static String entry(String name, String value) {
        return value.isEmpty() ? "" : name + ": \"" + value + "\", ";
    }

    /**
     * Points the data directory at the node's current location, so that a copied cluster does not run on the original's
     * data. A path that the user has changed to another location is kept.
     */
    static void updateDataDir(LocalNode node) throws IOException {
        String text;
        try {
            text = Files.readString(node.configFile());
        } catch (CharacterCodingException notUtf8) {
            // The node reports the encoding error when it starts.
            return;
        }
        Matcher setting = DATA_DIR_SETTING.matcher(text);
        if (!setting.find() || !isStandardDataDir(setting.group(1), node)) {
            return;
        }
        String updated = setting.replaceFirst(Matcher.quoteReplacement("dataDir: " + quoted(localDataDir(node))));
        if (!updated.equals(text)) {
            // Replace atomically, because a truncated file would start the node with different settings.
            Path temporary = node.directory().resolve("gramme.yaml.new");
            Files.writeString(temporary, updated);
            Files.move(
                    temporary, node.configFile(), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        }
    }

    private static Path localDataDir(LocalNode node) {
        return node.directory().resolve("data");
    }

    /** Whether the path is the node's standard data directory in this, another or a removed local cluster. */
    private static boolean isStandardDataDir(String settingValue, LocalNode node) {
        if (settingValue.equals("data")) {
            return true;
        }
        Path path;
        try {
            path = Path.of(Json.read(settingValue).asText());
        } catch (IOException notJson) {
            return false;
        }
        Path clusterDir = path.resolve("../..").normalize();
        if (!path.equals(clusterDir.resolve(node.name()).resolve("data"))) {
            return false;
        }
        return LocalCluster.readProperties(clusterDir).isPresent()
                || (Files.notExists(path) && Files.exists(localDataDir(node)));
    }

    /** A JSON string is also a valid YAML string. */
    private static String quoted(Path path) {
        return Json.compact(new TextNode(path.toString()));
    }
}
