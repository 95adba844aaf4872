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

/** Folders that were copied or moved hold what is theirs, and nothing of the place they come from. */
class MovedFoldersTest {
    private static final String FILE = "node: {name: n1, zone: a, dataDir: \"%s/n1/data\", shards: 1}\n";

    @TempDir
    Path folder;

    private String before = "";

    @BeforeEach
    void ownProfiles() {
        before = System.getProperty("gramme.dir", "");
        System.setProperty("gramme.dir", folder.resolve("home").toString());
    }

    @AfterEach
    void othersProfiles() {
        if (before.isEmpty()) {
            System.clearProperty("gramme.dir");
        } else {
            System.setProperty("gramme.dir", before);
        }
    }

    /** Whoever starts a node by hand does so from anywhere. */
    @Test
    void aNodesFileNamesItsDataFromWhateverFolderItIsStarted() throws IOException {
        Path first = folder.resolve("first \"one\" caf\u00e9");
        for (LocalNode node : LocalCluster.create(first, 2, 7070).nodes()) {
            assertThat(dataDirectory(node))
                    .isAbsolute()
                    .isEqualTo(first.resolve(node.name()).resolve("data"));
        }
    }

    @Test
    void aStartNamesTheFolderWhereTheDataLiesByThen() throws IOException {
        Path first = folder.resolve("first");
        LocalCluster.create(first, 1, 7070);
        Files.createDirectory(first.resolve("n1/data"));
        Path moved = Files.move(first, folder.resolve("moved"));
        LocalNode node = LocalCluster.open(moved).orElseThrow().nodes().get(0);
        LocalNodeFile.nameDataHere(node);
        assertThat(dataDirectory(node)).isEqualTo(moved.resolve("n1/data"));
        assertThat(node.directory())
                .isDirectoryNotContaining(file -> file.getFileName().toString().endsWith(".new"));
    }

    @Test
    void aPathSeenFromTheNodesFolderBecomesAWholeOne() throws IOException {
        LocalNode node =
                LocalCluster.create(folder.resolve("c"), 1, 7070).nodes().get(0);
        Files.writeString(node.configuration(), "node: {name: n1, dataDir: data, shards: 1}\n");
        LocalNodeFile.nameDataHere(node);
        assertThat(dataDirectory(node)).isEqualTo(folder.resolve("c/n1/data"));
        Files.writeString(node.configuration(), "node: {name: n1, dataDir: database, shards: 1}\n");
        LocalNodeFile.nameDataHere(node);
        assertThat(node.configuration()).content().contains("dataDir: database,");
    }

    @Test
    void aCopyLeavesTheOriginalsDataAlone() throws IOException {
        Path original = folder.resolve("original");
        Files.createDirectories(original.resolve("n1/data"));
        Files.writeString(original.resolve("cluster.properties"), "nodes=1\nbasePort=7070\n");
        LocalNode node =
                LocalCluster.create(folder.resolve("copy"), 1, 7070).nodes().get(0);
        Files.writeString(node.configuration(), FILE.formatted(original));
        LocalNodeFile.nameDataHere(node);
        assertThat(node.configuration())
                .hasContent(FILE.formatted(folder.resolve("copy")).strip());
    }

    @Test
    void dataThatSomebodyPutElsewhereStaysThere() throws IOException {
        Path disk = folder.resolve("disk");
        Files.createDirectories(disk.resolve("n1/data"));
        LocalNode node =
                LocalCluster.create(folder.resolve("c"), 1, 7070).nodes().get(0);
        Files.writeString(node.configuration(), FILE.formatted(disk));
        LocalNodeFile.nameDataHere(node);
        assertThat(node.configuration()).hasContent(FILE.formatted(disk).strip());
        Path unmounted = folder.resolve("unmounted");
        Files.writeString(node.configuration(), FILE.formatted(unmounted));
        LocalNodeFile.nameDataHere(node);
        assertThat(node.configuration()).hasContent(FILE.formatted(unmounted).strip());
    }

    /** As the node reads it. */
    private static Path dataDirectory(LocalNode node) throws IOException {
        Map<String, Map<String, Object>> read = new Yaml().load(Files.readString(node.configuration()));
        return Path.of(String.valueOf(read.get("node").get("dataDir")));
    }

    @Test
    void aTokenBesideTheProfilesMovesWithThem() throws IOException {
        Path home = Files.createDirectories(folder.resolve("home"));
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
        Path moved = Files.move(home, folder.resolve("moved"));
        System.setProperty("gramme.dir", moved.toString());
        assertThat(Profiles.open().setting("p", "token-file"))
                .isEqualTo(moved.resolve("token").toString());
    }

    @Test
    void aFileOfPropertiesIsReadAsPeopleSaveIt() throws IOException {
        Path file = folder.resolve("profiles.properties");
        Properties wanted = new Properties();
        wanted.setProperty("p.token-file", "/caf\u00e9/token");
        Files.writeString(file, "p.token-file=/caf\u00e9/token\r\n");
        assertThat(CliDirectory.read(file)).contains(wanted);
        Files.writeString(file, "\ufeffp.token-file=/caf\u00e9/token\n");
        assertThat(CliDirectory.read(file)).contains(wanted);
        Files.writeString(file, "p.token-file=/caf\u00e9/token\n", StandardCharsets.ISO_8859_1);
        assertThat(CliDirectory.read(file)).contains(wanted);
        CliDirectory.write(file, wanted, "");
        assertThat(CliDirectory.read(file)).contains(wanted);
    }
}
