package io.gramme.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcess;
import io.gramme.cli.InProcess.Ran;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code gramme init} and {@code join} write and refuse. Three machines are three loopback addresses, each with a home. */
class InitIT {
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final String PORT = "26370";

    @TempDir
    Path folder;

    private String before = "";

    @BeforeEach
    void remember() {
        before = System.getProperty("gramme.dir", "");
        System.setProperty("gramme.home", "/opt/gramme");
    }

    @AfterEach
    void forget() {
        System.clearProperty("gramme.home");
        if (before.isEmpty()) {
            System.clearProperty("gramme.dir");
        } else {
            System.setProperty("gramme.dir", before);
        }
    }

    /** Runs the tool on the machine of that number. */
    private Ran on(int machine, String... words) {
        System.setProperty("gramme.dir", home(machine).toString());
        return InProcess.run(new ArrayList<>(Arrays.asList(words)));
    }

    private Path home(int machine) {
        return folder.resolve("machine" + machine);
    }

    private Path node(int machine) {
        return home(machine).resolve("node");
    }

    private List<String> begin() throws IOException {
        Ran begun = on(
                1,
                "init",
                "127.0.0.1",
                "127.0.0.2",
                "127.0.0.3",
                "--name",
                "shop",
                "--base-port",
                PORT,
                "--no-start",
                "-o",
                "json");
        assertThat(begun.code()).as(begun.err()).isZero();
        List<String> codes = new ArrayList<>();
        Json.read(begun.out())
                .path("machines")
                .forEach(one -> codes.add(one.path("code").asText()));
        return codes;
    }

    private ConfigResult.Loaded configuration(int machine) throws IOException {
        Path file = node(machine).resolve("gramme.yaml");
        ConfigResult result = ConfigLoader.load(new ConfigSources(
                Optional.of(new ConfigSources.TextFile("gramme.yaml", Files.readString(file))),
                Map.of(),
                Map.of(),
                path -> Files.readString(Path.of(path))));
        assertThat(result).isInstanceOf(ConfigResult.Loaded.class);
        return (ConfigResult.Loaded) result;
    }

    @Test
    void threeMachinesHaveWhatMakesThemOneCluster() throws IOException {
        List<String> codes = begin();
        assertThat(codes).hasSize(2);
        assertThat(on(2, "join", codes.get(0), "--no-start").code()).isZero();
        assertThat(on(3, "join", codes.get(1), "--no-start").code()).isZero();
        for (int machine = 1; machine <= 3; machine++) {
            ConfigResult.Loaded loaded = configuration(machine);
            assertThat(loaded.warnings()).isEmpty();
            assertThat(loaded.config().node().name()).isEqualTo("n" + machine);
            assertThat(loaded.config().node().zone())
                    .isEqualTo(List.of("a", "b", "c").get(machine - 1));
            assertThat(loaded.config().listen().data()).hasToString(HOSTS.get(machine - 1) + ":" + PORT);
            assertThat(loaded.config().cluster())
                    .usingRecursiveComparison()
                    .isEqualTo(configuration(1).config().cluster());
            assertThat(loaded.config().auth())
                    .usingRecursiveComparison()
                    .isEqualTo(configuration(1).config().auth());
        }
        assertThat(node(1).resolve("ca.key")).exists();
        assertThat(node(2).resolve("ca.key")).doesNotExist();
        try (Stream<Path> files = Files.list(node(2))) {
            assertThat(files.filter(file -> !file.toString().endsWith(".crt")))
                    .allSatisfy(file -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                            .isEqualTo("rw-------"));
        }
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(node(2))))
                .isEqualTo("rwx------");
    }

    @Test
    void theProfileInUseKnowsAllMachinesAndWhatOpensThem() throws IOException {
        List<String> codes = begin();
        on(2, "join", codes.get(0), "--no-start");
        JsonNode profile = Json.read(on(2, "profile", "list", "-o", "json").out())
                .path("profiles")
                .path(0);
        assertThat(profile.path("inUse").asBoolean()).isTrue();
        assertThat(profile.path("endpoints").asText()).startsWith("https://127.0.0.2:" + PORT + ",https://127.0.0.1:");
        assertThat(Path.of(profile.path("ca").asText())).exists();
        assertThat(Path.of(profile.path("token-file").asText())).exists();
    }

    @Test
    void theSameCommandAgainChangesNothing() throws IOException {
        List<String> codes = begin();
        String file = Files.readString(node(1).resolve("gramme.yaml"));
        Ran again = on(1, "init", "127.0.0.1", "127.0.0.2");
        assertThat(again.code()).isZero();
        assertThat(again.err())
                .contains("n1 of shop is installed here")
                .contains("gramme node start")
                .contains("--add HOST");
        assertThat(Files.readString(node(1).resolve("gramme.yaml"))).isEqualTo(file);

        on(2, "join", codes.get(0), "--no-start");
        assertThat(on(2, "join", codes.get(0)).code()).isZero();
        Ran other = on(2, "join", codes.get(1));
        assertThat(other.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(other.err()).contains("nothing was changed").contains("--force");
    }

    @Test
    void whoBeginsAnewKeepsTheOldFolder() throws IOException {
        begin();
        String secret = Files.readString(node(1).resolve("secret"));
        Ran anew = on(1, "init", "127.0.0.1", "--no-start", "--force", "--base-port", PORT);
        assertThat(anew.code()).as(anew.err()).isZero();
        assertThat(anew.err()).contains(node(1) + ".old");
        assertThat(Files.readString(Path.of(node(1) + ".old", "secret"))).isEqualTo(secret);
        assertThat(Files.readString(node(1).resolve("secret"))).isNotEqualTo(secret);
    }

    @Test
    void aFurtherMachineGetsACodeToo() throws IOException {
        begin();
        Ran added = on(1, "init", "--add", "127.0.0.4", "-o", "json");
        JsonNode machine = Json.read(added.out()).path("machines").path(0);
        assertThat(machine.path("node").asText()).isEqualTo("n4");
        assertThat(on(4, "join", machine.path("code").asText(), "--no-start").code())
                .isZero();
        assertThat(configuration(4).config().cluster().seeds()).hasSize(3);
        // Asked for again, it is the same machine.
        Ran again = on(1, "init", "--add", "127.0.0.4", "-o", "json");
        assertThat(Json.read(again.out()).path("machines").path(0).path("node").asText())
                .isEqualTo("n4");
        Ran moved = on(1, "init", "--add", "127.0.0.4=cellar", "-o", "json");
        assertThat(Json.read(moved.out()).path("machines").path(0).path("zone").asText())
                .isEqualTo("cellar");
        assertThat(on(2, "init", "--add", "127.0.0.5").err()).contains("no cluster was initialized in");
    }

    @Test
    void hostsThatCannotBeAreSaidInWords() {
        assertRefused("is not this machine", "198.51.100.1", "198.51.100.2");
        assertRefused("listed twice", "127.0.0.1", "127.0.0.1");
        assertRefused("is a loopback address", "127.0.0.1", "198.51.100.1");
        assertRefused("is not a plain host", "127.0.0.1:7070");
        assertRefused("is not a plain host", "https://127.0.0.1");
        assertRefused("is the wildcard address", "0.0.0.0");
        assertRefused("not a valid host name or address", "10.0.0.256");
        assertRefused("is not a valid zone", "127.0.0.1=two words");
        assertThat(node(1)).doesNotExist();
    }

    private void assertRefused(String why, String... hosts) {
        List<String> words = new ArrayList<>(List.of("init", "--no-start"));
        words.addAll(Arrays.asList(hosts));
        Ran refused = on(1, words.toArray(String[]::new));
        assertThat(refused.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(refused.err()).contains(why);
    }

    @Test
    void aCodeIsForItsMachineAlone() throws IOException {
        begin();
        on(1, "init", "--add", "198.51.100.7");
        String code = Json.read(
                        on(1, "init", "--add", "198.51.100.7", "-o", "json").out())
                .path("machines")
                .path(0)
                .path("code")
                .asText();
        Ran wrong = on(2, "join", code);
        assertThat(wrong.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(wrong.err()).contains("this code is for 198.51.100.7");
        assertThat(node(2)).doesNotExist();
    }
}
