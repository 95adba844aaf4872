package io.gramme.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.InProcessCli;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.CertificateKind;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import io.gramme.common.pem.Pem;
import io.gramme.node.base.config.ConfigLoader;
import io.gramme.node.base.config.ConfigResult;
import io.gramme.node.base.config.ConfigSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what {@code gramme init} and {@code join} write and reject. Each of the three machines is a loopback address
 * with its own home directory.
 */
class InitIT {
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final String PORT = "26370";

    @TempDir
    Path dir;

    private String previousDirectory = "";

    @BeforeEach
    void setProperties() {
        previousDirectory = System.getProperty("gramme.dir", "");
        System.setProperty("gramme.home", "/opt/gramme");
    }

    @AfterEach
    void restoreProperties() {
        System.clearProperty("gramme.home");
        if (previousDirectory.isEmpty()) {
            System.clearProperty("gramme.dir");
        } else {
            System.setProperty("gramme.dir", previousDirectory);
        }
    }

    /** Runs the CLI on the machine with that number. */
    private Result runOn(int machine, String... args) {
        System.setProperty("gramme.dir", home(machine).toString());
        return InProcessCli.run(new ArrayList<>(Arrays.asList(args)));
    }

    private Path home(int machine) {
        return dir.resolve("machine" + machine);
    }

    private Path node(int machine) {
        return home(machine).resolve("node");
    }

    private List<String> init() throws IOException {
        Result initialized = runOn(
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
        assertThat(initialized.code()).as(initialized.err()).isZero();
        List<String> codes = new ArrayList<>();
        Json.read(initialized.out())
                .path("machines")
                .forEach(machine -> codes.add(machine.path("code").asText()));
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
    void configuresThreeMachinesAsOneCluster() throws IOException {
        List<String> codes = init();
        assertThat(codes).hasSize(2);
        assertThat(runOn(2, "join", codes.get(0), "--no-start").code()).isZero();
        assertThat(runOn(3, "join", codes.get(1), "--no-start").code()).isZero();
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
    void theActiveProfileHasAllEndpointsAndTheirCredentials() throws IOException {
        List<String> codes = init();
        runOn(2, "join", codes.get(0), "--no-start");
        JsonNode profile = Json.read(runOn(2, "profile", "list", "-o", "json").out())
                .path("profiles")
                .path(0);
        assertThat(profile.path("inUse").asBoolean()).isTrue();
        assertThat(profile.path("endpoints").asText()).startsWith("https://127.0.0.2:" + PORT + ",https://127.0.0.1:");
        assertThat(Path.of(profile.path("ca").asText())).exists();
        assertThat(Path.of(profile.path("token-file").asText())).exists();
    }

    @Test
    void repeatingInitOrJoinChangesNothing() throws IOException {
        List<String> codes = init();
        String originalConfig = Files.readString(node(1).resolve("gramme.yaml"));
        Result repeated = runOn(1, "init", "127.0.0.1", "127.0.0.2", "127.0.0.3=c", "--name", "shop", "--no-start");
        assertThat(repeated.code()).isZero();
        assertThat(repeated.err())
                .contains("n1 of shop can be started")
                .contains("gramme node start")
                .contains("--add HOST");
        assertThat(Files.readString(node(1).resolve("gramme.yaml"))).isEqualTo(originalConfig);

        runOn(2, "join", codes.get(0), "--no-start");
        assertThat(runOn(2, "join", codes.get(0), "--no-start").code()).isZero();
        Result other = runOn(2, "join", codes.get(1));
        assertThat(other.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(other.err()).contains("nothing was changed").contains("--force");
    }

    @Test
    void forcedInitKeepsTheOldDirectory() throws IOException {
        init();
        String secret = Files.readString(node(1).resolve("secret"));
        Result forced = runOn(1, "init", "127.0.0.1", "--no-start", "--force", "--base-port", PORT);
        assertThat(forced.code()).as(forced.err()).isZero();
        assertThat(forced.err()).contains(node(1) + ".old");
        assertThat(Files.readString(Path.of(node(1) + ".old", "secret"))).isEqualTo(secret);
        assertThat(Files.readString(node(1).resolve("secret"))).isNotEqualTo(secret);
    }

    @Test
    void anAddedMachineGetsAJoinCode() throws IOException {
        init();
        Result added = runOn(1, "init", "--add", "127.0.0.4", "-o", "json");
        assertThat(added.err()).contains("did not list the members");
        JsonNode machine = Json.read(added.out()).path("machines").path(0);
        assertThat(machine.path("node").asText()).isEqualTo("n4");
        assertThat(runOn(4, "join", machine.path("code").asText(), "--no-start").code())
                .isZero();
        assertThat(configuration(4).config().cluster().seeds()).hasSize(3);
        // A later machine finds the cluster without its initial members, and a new contact is no conflict.
        assertThat(runOn(5, "join", codeFor("127.0.0.5"), "--no-start").err()).doesNotContain("copied from");
        assertThat(configuration(5).config().bootstrap().contacts()).hasToString("[127.0.0.4:26372]");
        assertThat(runOn(5, "profile", "list").out()).contains("127.0.0.4");
        assertThat(runOn(4, "join", codeFor("127.0.0.4"), "--no-start").code()).isZero();
        // Repeating the request yields the same machine.
        Result repeated = runOn(1, "init", "--add", "127.0.0.4", "-o", "json");
        assertThat(Json.read(repeated.out())
                        .path("machines")
                        .path(0)
                        .path("node")
                        .asText())
                .isEqualTo("n4");
        Result moved = runOn(1, "init", "--add", "127.0.0.4=cellar", "-o", "json");
        assertThat(Json.read(moved.out()).path("machines").path(0).path("zone").asText())
                .isEqualTo("cellar");
        assertThat(runOn(2, "init", "--add", "127.0.0.5").err()).contains("no cluster was initialized in");
    }

    @Test
    void anAddedSpareKeepsItsDelayAndNeedsAZoneWithMembers() throws IOException {
        init();
        assertThat(runOn(1, "init", "--add", "127.0.0.4", "--replace-after", "30m")
                        .err())
                .contains("zone d has none", "one of the zones a, b, c");
        assertThat(runOn(1, "init", "--add", "127.0.0.4=b", "--replace-after", "31d")
                        .err())
                .contains("from 1s to 30d");
        assertThat(runOn(1, "init", "--replace-after", "30m").err()).contains("only to an added machine");
        assertThat(runOn(1, "init", "--add", "127.0.0.4=b", "--replace-after", "30 M")
                        .code())
                .isZero();

        assertThat(runOn(1, "init", "--add", "127.0.0.4=z").err()).contains("zone z has none");
        String code = codeFor("127.0.0.4");

        assertThat(runOn(1, "init", "--add", "127.0.0.4=z", "--replace-after", "Off")
                        .code())
                .isZero();
        assertThat(runOn(4, "join", code, "--no-start").err()).doesNotContain("copied from");
        assertThat(configuration(4).config().node().replaceAfter()).contains(Duration.ofMinutes(30));
        assertThat(runOn(4, "join", code, "--no-start").code()).isZero();
    }

    @Test
    void explainsWhyHostsAreInvalid() {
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

    private void assertRefused(String reason, String... hosts) {
        List<String> args = new ArrayList<>(List.of("init", "--no-start"));
        args.addAll(Arrays.asList(hosts));
        Result refused = runOn(1, args.toArray(String[]::new));
        assertThat(refused.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(refused.err()).contains(reason);
    }

    @Test
    void aCodeIsValidOnlyOnItsMachine() throws IOException {
        CertificateAuthority authority = CertificateAuthority.create("shop", 1, Instant.now());
        String code = JoinCode.encode(ClusterInventory.create(
                        "shop", 7070, List.of(new ClusterInventory.Machine("198.51.100.7", "a")), authority)
                .createSetup(0));
        Result wrong = runOn(2, "join", code);
        assertThat(wrong.code()).isEqualTo(ExitCodes.USAGE);
        assertThat(wrong.err()).contains("this code is for 198.51.100.7");
        assertThat(node(2)).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--name books | 4 | its name is shop, not books",
                "--base-port 26380 | 4 | its base port is 26370, not 26380",
                "127.0.0.1 127.0.0.2 | 4 | its machines are 127.0.0.1=a 127.0.0.2=b 127.0.0.3=c",
                "127.0.0.1 127.0.0.2 127.0.0.3=cellar | 4 | 127.0.0.3=cellar",
                "127.0.0.1 127.0.0.2 127.0.0.3 127.0.0.4 | 4 | gramme init --add HOST adds a machine",
                "--add 127.0.0.4 --name books | 4 | its name is shop, not books",
                "--add 127.0.0.4 127.0.0.5 | 2 | --add takes one machine",
                "--add 127.0.0.4 --force | 2 | cannot be combined with --force",
                "--add 198.51.100.7 | 2 | only one of them is a loopback address",
                "127.0.0.1 --force --base-port 70000 | 2 | --base-port is 70000"
            })
    void initRejectsArgumentsThatItWouldIgnore(String arguments, int exitCode, String message) throws IOException {
        init();
        Result result = runOn(1, ("init --no-start " + arguments).split(" ", -1));
        assertThat(result.code()).as(result.err()).isEqualTo(exitCode);
        assertThat(result.err()).contains(message);
        assertThat(ClusterInventory.machinesIn(node(1))).hasSize(3);
    }

    private String codeFor(String host) throws IOException {
        Result added = runOn(1, "init", "--add", host, "-o", "json");
        assertThat(added.code()).as(added.err()).isZero();
        return Json.read(added.out()).path("machines").path(0).path("code").asText();
    }

    @Test
    void joinRejectsTheCodeOfAnotherClusterWithTheSameName() throws IOException {
        runOn(2, "join", init().get(0), "--no-start");
        runOn(1, "init", "127.0.0.1", "127.0.0.2", "--name", "shop", "--base-port", PORT, "--no-start", "--force");
        Result joined = runOn(2, "join", codeFor("127.0.0.2"), "--no-start");
        assertThat(joined.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(joined.err())
                .contains("another cluster that is also named shop")
                .contains("--force");
    }

    @Test
    void joinReportsTheSettingsThatDifferInANewerCode() throws IOException {
        runOn(2, "join", init().get(0), "--no-start");
        assertThat(runOn(2, "join", codeFor("127.0.0.2"), "--no-start").code()).isZero();
        Files.writeString(node(1).resolve("secret"), "ab".repeat(32));
        editFirstConfig("auth: {", "replication: {w: 3}\nauth: {");
        Result joined = runOn(2, "join", codeFor("127.0.0.2=cellar"), "--no-start");
        assertThat(joined.code()).isEqualTo(ExitCodes.CONFLICT);
        assertThat(joined.err()).contains("in cluster.secret, replication.w, node.zone");
    }

    private void editFirstConfig(String from, String to) throws IOException {
        Path file = node(1).resolve("gramme.yaml");
        assertThat(Files.readString(file)).contains(from);
        Files.writeString(file, Files.readString(file).replace(from, to));
    }

    @Test
    void anAddedMachineGetsTheSettingsOfTheFirst() throws IOException {
        init();
        Path clientCa = dir.resolve("clients.pem");
        Files.writeString(
                clientCa, Files.readString(node(1).resolve("ca.key")) + Files.readString(node(1).resolve("ca.crt")));
        Files.writeString(
                node(1).resolve("tokens.yaml"),
                "- {name: app, hash: 'sha256:" + "1".repeat(64) + "', allow: [read]}\r\n",
                StandardOpenOption.APPEND);
        Files.writeString(node(1).resolve("secret"), "AB".repeat(32));
        Files.writeString(node(1).resolve("secret.previous"), "the previous secret, as text");
        editFirstConfig("tls: {", "tls: {mode: optional, clientCa: " + clientCa + ", ");
        editFirstConfig("listen:\n", "listen:\n  allowedOrigins: ['https://app.example.org']\n");
        editFirstConfig(
                "node: {", "replication: {n: 2, w: 2, partitions: 064}\nupgrade: {auto: off}\nnode: {weight: 2, ");

        String code = codeFor("127.0.0.4");
        Result joined = runOn(4, "join", code, "--no-start");
        assertThat(configuration(4).config())
                .usingRecursiveComparison()
                .ignoringFields("node", "listen.data", "listen.admin", "listen.peer", "listen.advertise")
                .ignoringFields("tls.cert", "tls.key", "tls.clientCa", "cluster.seeds")
                .isEqualTo(configuration(1).config());
        assertThat(Path.of(configuration(4).config().tls().clientCa().orElseThrow()))
                .as("the CA's certificate without its key")
                .hasSameTextualContentAs(node(1).resolve("ca.crt"));
        for (Result result : List.of(joined, runOn(1, "init", "--add", "127.0.0.4"))) {
            assertThat(result.err())
                    .contains("copied from the first machine: auth.tokens, cluster.previousSecret, cluster.secret,")
                    .contains("not copied from the first machine: node.weight");
        }
        assertThat(runOn(4, "profile", "list", "-o", "json").out())
                .contains(node(4).resolve("node.crt").toString());
        assertThat(runOn(4, "join", code, "--no-start").code()).isZero();
    }

    @Test
    void inlineSecretsAndTokensAreCopiedToo() throws IOException {
        init();
        Path file = node(1).resolve("gramme.yaml");
        Files.writeString(
                file,
                Files.readString(file)
                        .replaceFirst("  secretFile: .*", "  secret: written in the file itself")
                        .replaceFirst(
                                "auth: .*",
                                "auth: {tokens: [{name: app, hash: 'sha256:" + "1".repeat(64) + "', allow: [read]}]}"));
        runOn(4, "join", codeFor("127.0.0.4"), "--no-start");
        assertThat(configuration(4).config())
                .usingRecursiveComparison()
                .comparingOnlyFields("auth", "cluster.secret")
                .isEqualTo(configuration(1).config());
    }

    @Test
    void aLoopbackAdminPortStaysOnLoopbackOnAnAddedMachine() throws IOException {
        init();
        editFirstConfig("data: \"127.0.0.1:", "data: \"0.0.0.0:");
        runOn(4, "join", codeFor("127.0.0.4"), "--no-start");
        assertThat(configuration(4).config().listen().admin()).hasToString("127.0.0.1:26371");
    }

    @Test
    void addingAMachineKeepsAndCopiesOtherTrustedAuthorities() throws IOException {
        init();
        CertificateAuthority companyCa = CertificateAuthority.create("company", 2, Instant.now());
        IssuedCertificate issued = companyCa.issue(CertificateKind.NODE, List.of("127.0.0.1"), 1);
        String trusted = Pem.format(companyCa.root().certificate()) + Files.readString(node(1).resolve("ca.crt"));
        Files.writeString(node(1).resolve("ca.crt"), trusted);
        Files.writeString(node(1).resolve("node.crt"), Pem.format(issued.certificate()));
        Result joined = runOn(4, "join", codeFor("127.0.0.4"), "--no-start");
        assertThat(joined.err()).contains("tls.cert (issued by another CA");
        assertThat(node(1).resolve("ca.crt")).hasContent(trusted);
        assertThat(node(4).resolve("ca.crt")).hasContent(trusted);
        assertThat(ClusterInventory.of(InstalledNode.load(node(1)).orElseThrow())
                        .orElseThrow()
                        .hasIssued(issued.certificate()))
                .isFalse();
    }

    @Test
    void anUnchangedClusterIssuesCodesThatOlderReleasesRead() throws IOException {
        init();
        assertThat(Base64.getUrlDecoder().decode(codeFor("127.0.0.4"))[0]).isEqualTo((byte) 1);
        editFirstConfig("auth: {", "log: {level: debug}\nauth: {");
        assertThat(Base64.getUrlDecoder().decode(codeFor("127.0.0.4"))[0]).isEqualTo((byte) 2);
    }

    @Test
    void joinRestrictsPermissionsUnlessTheDirectoryHasOtherUses() throws IOException {
        List<String> codes = init();
        Files.createDirectories(node(2).resolve("data"));
        Files.createDirectories(node(3).resolve("photos"));
        for (int machine : List.of(2, 3)) {
            Files.setPosixFilePermissions(node(machine), PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        runOn(2, "join", codes.get(0), "--no-start");
        assertThat(Files.getPosixFilePermissions(node(2))).isEqualTo(PosixFilePermissions.fromString("rwx------"));
        assertThat(runOn(3, "join", codes.get(1), "--no-start").err()).contains("chmod 700 " + node(3));
    }

    @Test
    void initRecreatesTheProfileOfARestoredDirectory() throws IOException {
        init();
        String profiles = runOn(1, "profile", "list", "-o", "json").out();
        Files.delete(home(1).resolve("profiles.properties"));
        assertThat(runOn(1, "init", "--no-start").err()).contains("created the profile shop");
        assertThat(runOn(1, "profile", "list", "-o", "json").out()).isEqualTo(profiles);
    }

    @Test
    void warnsIfItReplacesTheProfileOfANodeInAnotherDirectory() throws IOException {
        init();
        String other = dir.resolve("other").toString();
        Result second =
                runOn(1, "init", "127.0.0.1", "--name", "shop", "--base-port", PORT, "--dir", other, "--no-start");
        assertThat(second.err()).contains("replaced the profile shop", "machine1/node/admin.token");
    }

    @Test
    void aNewNodeReplacesAnOldProfileOfTheSameNameCompletely() throws IOException {
        runOn(1, "profile", "set", "shop", "admin=127.0.0.9:7071");
        init();
        assertThat(runOn(1, "profile", "list").out()).doesNotContain("127.0.0.9");
    }

    @Test
    void printsCommandsThatWorkForTheChosenDirectory() {
        Path directory = dir.resolve("my node");
        Result result = runOn(1, "init", "127.0.0.1", "--base-port", PORT, "--no-start", "--dir", directory.toString());
        assertThat(result.err())
                .contains("https://127.0.0.1:26371/ui/")
                .contains("gramme node start --dir '" + directory + "'")
                .contains("sudo cp '" + directory.resolve("gramme.service") + "' /etc/systemd/system/")
                .contains("systemctl daemon-reload")
                .contains("systemctl restart gramme");
    }

    private String add(String... args) throws IOException {
        Result added = runOn(
                1,
                Stream.concat(Stream.of("init", "-o", "json", "--add"), Stream.of(args))
                        .toArray(String[]::new));
        assertThat(added.code()).as(added.err()).isZero();
        assertThat(added.err()).doesNotContain("node.region");
        return Json.read(added.out()).path("machines").path(0).path("code").asText();
    }

    @Test
    void setsUpMachinesOfTheFirstRegionAndOfANewOne() throws IOException {
        Result initialized = runOn(1, "init", "127.0.0.1", "--region", "EU", "--base-port", PORT, "--no-start");
        assertThat(initialized.code()).as(initialized.err()).isZero();
        assertThat(runOn(2, "join", add("127.0.0.2"), "--no-start").code()).isZero();
        assertThat(runOn(3, "join", add("127.0.0.3", "--region", "us"), "--no-start")
                        .code())
                .isZero();

        List<String> locations = new ArrayList<>();
        for (int machine = 1; machine <= 3; machine++) {
            var node = configuration(machine).config().node();
            locations.add(node.region() + "/" + node.zone());
        }
        assertThat(locations).containsExactly("eu/a", "eu/b", "us/a");

        assertThat(runOn(3, "join", add("127.0.0.3"), "--no-start").code()).isZero();
        assertThat(runOn(3, "join", add("127.0.0.3", "--region", "ap"), "--no-start")
                        .err())
                .contains("differs", "node.region");
        assertThat(runOn(1, "init", "--add", "127.0.0.4").err()).contains("several regions: eu, ap", "--region NAME");
        assertThat(runOn(1, "init", "--region", "us", "--no-start").err()).contains("region is eu, not us");
        assertThat(runOn(1, "init", "--add", "127.0.0.4", "--region", "u/s").err())
                .contains("not a valid region");
    }
}
