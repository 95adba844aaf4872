package io.gramme.cli.local;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.api.Profiles;
import io.gramme.cli.command.CliDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** A copied or moved directory uses its own files, and none from its original location. */
class MovedFoldersTest {
    private static final String CONFIG_TEMPLATE = "node: {name: n1, zone: a, dataDir: \"%s/n1/data\", shards: 1}\n";

    @TempDir
    Path dir;

    private String previousDirectory = "";

    @BeforeEach
    void useTemporaryProfiles() {
        previousDirectory = System.getProperty("gramme.dir", "");
        System.setProperty("gramme.dir", dir.resolve("home").toString());
    }

    @AfterEach
    void restoreProfiles() {
        if (previousDirectory.isEmpty()) {
            System.clearProperty("gramme.dir");
        } else {
            System.setProperty("gramme.dir", previousDirectory);
        }
    }

    /** A node that is started manually may have any working directory. */
    @Test
    void theDataPathIsIndependentOfTheWorkingDirectory() throws IOException {
        Path directory = dir.resolve("first \"one\" caf\u00e9");
        for (LocalNode node : LocalCluster.create(directory, 2, 7070).nodes()) {
            assertThat(dataDirectory(node))
                    .isAbsolute()
                    .isEqualTo(directory.resolve(node.name()).resolve("data"));
        }
    }

    @Test
    void startUpdatesTheDataPathAfterAMove() throws IOException {
        Path directory = dir.resolve("first");
        LocalCluster.create(directory, 1, 7070);
        Files.createDirectory(directory.resolve("n1/data"));
        Path moved = Files.move(directory, dir.resolve("moved"));
        LocalNode node = LocalCluster.open(moved).orElseThrow().nodes().get(0);
        LocalNodeFile.updateDataDir(node);
        assertThat(dataDirectory(node)).isEqualTo(moved.resolve("n1/data"));
        assertThat(node.directory())
                .isDirectoryNotContaining(file -> file.getFileName().toString().endsWith(".new"));
    }

    @Test
    void makesTheRelativeDataPathAbsolute() throws IOException {
        LocalNode node = LocalCluster.create(dir.resolve("c"), 1, 7070).nodes().get(0);
        Files.writeString(node.configFile(), "node: {name: n1, dataDir: data, shards: 1}\n");
        LocalNodeFile.updateDataDir(node);
        assertThat(dataDirectory(node)).isEqualTo(dir.resolve("c/n1/data"));
        Files.writeString(node.configFile(), "node: {name: n1, dataDir: database, shards: 1}\n");
        LocalNodeFile.updateDataDir(node);
        assertThat(node.configFile()).content().contains("dataDir: database,");
    }

    @Test
    void aCopyLeavesTheOriginalsDataAlone() throws IOException {
        Path original = dir.resolve("original");
        Files.createDirectories(original.resolve("n1/data"));
        Files.writeString(original.resolve("cluster.properties"), "nodes=1\nbasePort=7070\n");
        LocalNode node =
                LocalCluster.create(dir.resolve("copy"), 1, 7070).nodes().get(0);
        Files.writeString(node.configFile(), CONFIG_TEMPLATE.formatted(original));
        LocalNodeFile.updateDataDir(node);
        assertThat(node.configFile())
                .hasContent(CONFIG_TEMPLATE.formatted(dir.resolve("copy")).strip());
    }

    @Test
    void keepsACustomDataPath() throws IOException {
        Path disk = dir.resolve("disk");
        Files.createDirectories(disk.resolve("n1/data"));
        LocalNode node = LocalCluster.create(dir.resolve("c"), 1, 7070).nodes().get(0);
        Files.writeString(node.configFile(), CONFIG_TEMPLATE.formatted(disk));
        LocalNodeFile.updateDataDir(node);
        assertThat(node.configFile()).hasContent(CONFIG_TEMPLATE.formatted(disk).strip());
        Path unmounted = dir.resolve("unmounted");
        Files.writeString(node.configFile(), CONFIG_TEMPLATE.formatted(unmounted));
        LocalNodeFile.updateDataDir(node);
        assertThat(node.configFile())
                .hasContent(CONFIG_TEMPLATE.formatted(unmounted).strip());
    }

    /** Returns the data directory as the node resolves it. */
    private static Path dataDirectory(LocalNode node) throws IOException {
        Map<String, Map<String, Object>> config = new Yaml().load(Files.readString(node.configFile()));
        return Path.of(String.valueOf(config.get("node").get("dataDir")));
    }

    @Test
    void aTokenBesideTheProfilesMovesWithThem() throws IOException {
        Path home = Files.createDirectories(dir.resolve("home"));
        Files.writeString(home.resolve("token"), "secret");
        Profiles profiles = Profiles.open();
        profiles.set("p", "token-file", home.resolve("token").toString());
        profiles.set("other", "token-file", "elsewhere.txt");
        profiles.save();
        assertThat(Profiles.open().setting("p", "token-file"))
                .isEqualTo(home.resolve("token").toString());
        assertThat(Profiles.open().setting("other", "token-file"))
                .as("found from any working directory")
                .isEqualTo(Path.of("elsewhere.txt").toAbsolutePath().toString());
        Path moved = Files.move(home, dir.resolve("moved"));
        System.setProperty("gramme.dir", moved.toString());
        assertThat(Profiles.open().setting("p", "token-file"))
                .isEqualTo(moved.resolve("token").toString());
    }

    @Test
    void readsPropertiesAsEditorsSaveThem() throws IOException {
        Path file = dir.resolve("profiles.properties");
        Properties expected = new Properties();
        expected.setProperty("p.token-file", "/caf\u00e9/token");
        Files.writeString(file, "p.token-file=/caf\u00e9/token\r\n");
        assertThat(CliDirectory.read(file)).contains(expected);
        Files.writeString(file, "\ufeffp.token-file=/caf\u00e9/token\n");
        assertThat(CliDirectory.read(file)).contains(expected);
        Files.writeString(file, "p.token-file=/caf\u00e9/token\n", StandardCharsets.ISO_8859_1);
        assertThat(CliDirectory.read(file)).contains(expected);
        CliDirectory.write(file, expected, "");
        assertThat(CliDirectory.read(file)).contains(expected);
    }
}
