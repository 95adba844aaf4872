package io.gramme.cli.backup;

import static io.gramme.cli.backup.BackupOperator.assertExit;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.catalog.Catalog;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.DirectoryStore;
import io.gramme.backup.store.ObjectStore;
import io.gramme.backup.store.StoreRefusedException;
import io.gramme.cli.ClosedPort;
import io.gramme.cli.FakeNode;
import io.gramme.cli.Gramme;
import io.gramme.cli.InProcessCli.Result;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.Credentials;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.output.Json;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The backup commands with a directory and a fake node. */
@Timeout(120)
class BackupCommandsIT {
    private static final String SOURCE = "GET /v1/admin/backup/source";

    @TempDir
    Path dir;

    private final AtomicInteger failures = new AtomicInteger();
    private BackupOperator operator;
    private FakeCluster cluster;
    private Path store;
    private Path key;

    @BeforeEach
    void start() throws IOException {
        operator = new BackupOperator(dir);
        cluster = operator.cluster;
        store = operator.store;
        key = operator.key;
    }

    @AfterEach
    void stop() {
        operator.close();
    }

    private Result backup(Object... words) {
        return operator.backup(words);
    }

    private List<Path> objects(String kind) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            return files.filter(file -> file.getParent().endsWith(kind))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void startsNothingUntilTheKeyIsSaved() throws IOException {
        assertExit(backup("start", store, "--key-file", key, "--no-agent"), ExitCodes.USAGE, "confirm with --yes");
        assertExit(backup("start", store, "--key-file", key, "--no-agent"), ExitCodes.USAGE, "confirm with --yes");
        assertThat(store).doesNotExist();
        assertThat(cluster.requests("PUT")).isEmpty();
        String saved = Files.readString(key);

        assertExit(operator.prepare(), ExitCodes.OK, "no agent was launched");
        assertExit(backup("start", "--no-agent"), ExitCodes.OK, "location: " + store);

        assertThat(key).hasContent(saved);
        assertThat(Files.getPosixFilePermissions(key)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(store.toFile().list()).containsExactly(ObjectStore.MARKER);
        assertExit(backup("create-key", key), ExitCodes.CONFLICT, "already exists");
    }

    @Test
    void refusesTheWrongKeyAndAnotherClustersLocation() throws IOException {
        operator.prepare();
        String marker = Files.readString(store.resolve(ObjectStore.MARKER));
        Path wrong = dir.resolve("wrong.key");
        cluster.node.requests.clear();
        assertExit(backup("start", store, "--key-file", wrong, "-y"), ExitCodes.ERROR, "already holds a backup");
        assertThat(wrong).doesNotExist();
        backup("create-key", wrong);
        for (String command : List.of("start", "run")) {
            assertExit(backup(command, store, "--key-file", wrong, "-y"), ExitCodes.ERROR, "does not open the backup");
        }
        assertExit(backup("verify", "--key-file", wrong), ExitCodes.ERROR, "does not open the backup");

        cluster.become("theirs");
        for (String command : List.of("start", "run")) {
            assertExit(backup(command, store, "--key-file", key, "-y"), ExitCodes.ERROR, "backup of another cluster");
        }
        assertThat(store.resolve(ObjectStore.MARKER)).hasContent(marker);
        assertThat(cluster.requests("PUT")).isEmpty();
    }

    @Test
    void namesTheRightOptionForAKeyFileThatIsPassedAsATlsKey() throws IOException {
        String remedy = "pass the backup's key with --key-file";
        assertExit(backup("start", store, "--key", key, "--no-agent", "-y"), ExitCodes.USAGE, remedy);
        backup("create-key", key);
        assertExit(backup("run", store, "--key", key), ExitCodes.USAGE, remedy);
        assertExit(backup("verify", "--from", store, "--key", key), ExitCodes.USAGE, remedy);
        assertExit(backup("status", "--key", key), ExitCodes.USAGE, remedy);
        assertExit(backup("rotate-key", "--key", key), ExitCodes.USAGE, remedy);

        Path tlsKey = Files.writeString(dir.resolve("client.key"), "-----BEGIN PRIVATE KEY-----\n");
        assertExit(backup("status", "--key", tlsKey), ExitCodes.USAGE, "add --cert FILE");
    }

    @Test
    void savedSettingsDoNotApplyToAnotherCluster() {
        operator.prepare();
        assertExit(backup("verify", "-e", ClosedPort.ADDRESS), ExitCodes.USAGE, "--from LOCATION is missing");
        cluster.become("theirs");
        assertExit(backup("verify"), ExitCodes.USAGE, "an earlier cluster at this address was backed up to " + store);
        assertExit(backup("rotate-key", "-y"), ExitCodes.USAGE, "--key-file is missing");
    }

    @Test
    void refusesAKeyFileInsideTheBackup() throws IOException {
        Path link = Files.createSymbolicLink(dir.resolve("link"), Files.createDirectory(store));
        assertExit(backup("start", store, "--key-file", link.resolve("k"), "-y"), ExitCodes.USAGE, "inside the backup");
        assertThat(store).isEmptyDirectory();
    }

    @Test
    void refusesAnotherLocationOnlyWhileAnAgentIsLive() {
        operator.setStatus("on", dir.resolve("other"), ",\"agent\":\"a\",\"agentSilentMillis\":29000");
        assertExit(operator.prepare(), ExitCodes.CONFLICT, "an agent is backing up this cluster to");
        operator.setStatus("on", dir.resolve("other"), ",\"agent\":\"a\",\"agentSilentMillis\":30000");
        assertExit(operator.prepare(), ExitCodes.OK, "location: " + store);
    }

    @Test
    void doesNotBeginAgainWhereTheRecordedBackupHasVanished() {
        backup("create-key", key);
        operator.setStatus("on", store, "");
        assertExit(backup("run", store, "--key-file", key, "--keep", "1d"), ExitCodes.ERROR, "may not be mounted");
        assertExit(operator.prepare(), ExitCodes.ERROR, "may not be mounted");
        assertThat(store).doesNotExist();
        operator.setStatus("stopped", store, "");
        assertExit(operator.prepare(), ExitCodes.OK, "location: " + store);
    }

    @Test
    void neverGuessesTheRetentionOfAnExistingBackup() {
        assertExit(
                backup("start", store, "--key-file", key, "--keep", "Forever", "--no-agent", "-y"), 0, "keep: forever");
        assertExit(operator.prepare(), ExitCodes.OK, "keep: forever");
        System.setProperty("gramme.dir", dir.resolve("another machine").toString());
        assertExit(operator.prepare(), ExitCodes.USAGE, "--keep, such as 14d or forever, is missing");
        assertExit(
                backup("run", store, "--key-file", key), ExitCodes.USAGE, "--keep, such as 14d or forever, is missing");
        assertExit(backup("run", store, "--keep", "14"), ExitCodes.USAGE, "the unit is missing");
        assertExit(backup("run", store, "--keep", "0"), ExitCodes.USAGE, "it would keep nothing");
    }

    @Test
    void createsATokenOnlyIfTheClusterRequiresOne() {
        operator.prepare();
        assertThat(cluster.requests("POST")).isEmpty();

        cluster.node.enqueue(SOURCE, 401, Map.of(), "{}");
        cluster.on("POST /v1/admin/tokens", "{\"token\":\"secret\"}");
        Result result = backup("start", "--no-agent", "--token", "operator");

        assertExit(result, ExitCodes.OK, "--token-file");
        assertThat(result.toString()).doesNotContain("secret", "operator");
        assertThat(cluster.requests("POST"))
                .singleElement()
                .extracting(FakeNode.Request::body)
                .asString()
                .contains("[\"backup\"]");
        assertThat(dir.resolve("cli/backup/ours/token")).hasContent("secret");
    }

    @Test
    void explainsALowFeatureLevelAndWarnsOfASharedDisk() {
        cluster.refuse(SOURCE, 409, "older-members");
        assertExit(operator.prepare(), ExitCodes.ERROR, "gramme cluster upgrade");
        assertThat(key).doesNotExist();

        cluster.become("ours");
        cluster.on(
                "GET /v1/admin/config", "{\"settings\":[{\"key\":\"node.dataDir\",\"value\":\"%s\"}]}".formatted(dir));
        assertExit(operator.prepare(), ExitCodes.OK, "same file system as a node's data");
    }

    @Test
    void needsToDeleteOnlyIfTheRetentionIsLimited() throws IOException {
        operator.prepare();
        ObjectStore appendOnly = failingAt("delete", new IOException("access denied"));
        StoreSetup.test(appendOnly, false, warning -> {});
        assertThatThrownBy(() -> StoreSetup.test(appendOnly, true, warning -> {}))
                .hasMessageContaining("--keep forever");
    }

    @Test
    void testsAWriteOnceStoreWithANewObjectEachTime() throws IOException {
        operator.prepare();
        ObjectStore locked = failingAt("delete", new StoreRefusedException("locked", new IllegalStateException()));
        List<String> warnings = new ArrayList<>();
        StoreSetup.test(locked, false, warnings::add);
        StoreSetup.test(locked, true, warnings::add);

        assertThat(locked.list("gramme-store-test")).hasSize(2);
        assertThat(warnings).singleElement().asString().contains("old generations stay");
    }

    @Test
    void exitsAsUnavailableOnlyIfARetryMayCureTheStoresFailure() throws IOException {
        operator.prepare();
        IOException denied = new StoreRefusedException("access is denied", new IllegalStateException());
        for (IOException cause : List.of(denied, new IOException("no response"))) {
            ObjectStore failing = failingAt("put", cause);
            IOException thrown = catchIOException(() -> StoreSetup.test(failing, true, warning -> {}));
            assertThat(BackupOptions.failure(thrown).exitCode())
                    .isEqualTo(cause == denied ? ExitCodes.ERROR : ExitCodes.UNAVAILABLE);
        }
    }

    @Test
    void shortensTheRetentionOfAStoreThatIsFull() throws IOException {
        operator.prepare();
        ObjectStore full = failingAt("put", new IOException("no space is left"));
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        PrintStream printer = new PrintStream(output, true, StandardCharsets.UTF_8);
        Function<String, Throwable> startWithKeep = keep -> catchThrowable(() -> new StoreSetup(
                        new CliContext(printer, printer),
                        full,
                        Json.object().put("cluster", "ours"),
                        Map.of(StoreOptions.KEEP, keep),
                        Map.of(StoreOptions.KEEP, "14d"))
                .prepare(Map.of(StoreOptions.KEEP, keep, StoreOptions.KEY_FILE, key.toString()), key.toString()));

        assertThat(startWithKeep.apply("1d")).isNull();
        assertThat(output.toString(StandardCharsets.UTF_8)).contains("no space is left", "the agent deletes");
        assertThat(startWithKeep.apply("14d")).hasMessageContainingAll("no space is left", "shorter --keep");
    }

    private ObjectStore failingAt(String method, Throwable failure) throws IOException {
        ObjectStore real = new DirectoryStore(store);
        return (ObjectStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, called, arguments) -> {
                    if (called.getName().equals(method)) {
                        failures.incrementAndGet();
                        throw failure;
                    }
                    return called.invoke(real, arguments);
                });
    }

    @Test
    void theAgentEndsAfterAnUnexpectedErrorOnAnotherThread() throws IOException {
        operator.prepare();
        Repository repository =
                Repository.open(failingAt("put", new OutOfMemoryError("test")), KeyFile.read(key), Runnable::run);

        assertThatThrownBy(() -> newShell().runAgent(repository, AgentSettings.keeping(1), key))
                .hasCauseInstanceOf(OutOfMemoryError.class);
    }

    private AgentShell newShell() {
        TargetCluster target =
                new TargetCluster(List.of(TargetCluster.parseAddress(cluster.node.address())), null, Credentials.NONE);
        return new AgentShell(new ClusterLink(target, null, CliDirectory.directory()), message -> {});
    }

    @Test
    void anAgentThatIsTerminatedBeforeItsLastCommitFailsAndReportsTheEndOfTheBackup() throws Exception {
        operator.backUpOneKey();
        Repository repository =
                Repository.open(failingAt("put", new IOException("no response")), KeyFile.read(key), Runnable::run);
        String end = "the backup is complete until "
                + Instant.ofEpochMilli(new Catalog(repository).newestMark().complete());
        AgentShell shell = newShell();
        FutureTask<Void> agent = new FutureTask<>(() -> {
            shell.runAgent(repository, FastAgent.settings(AgentSettings.FOREVER), key);
            return null;
        });
        new Thread(agent).start();
        try {
            await().atMost(Duration.ofMinutes(1)).until(() -> failures.get() > 0);
        } finally {
            shell.requestStop();
        }

        assertThatThrownBy(agent::get)
                .cause()
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(end);
        await().atMost(Duration.ofMinutes(1))
                .until(() -> operator.lastReport().path("problem").asText().contains(end));
    }

    @Test
    void theAgentClaimsNoTimeWhileItsKeyFileLacksTheKeyInUse() throws Exception {
        operator.prepare();
        Path separate = Files.copy(key, dir.resolve("separate.key"));
        backup("rotate-key", "--key-file", separate, "--yes");
        backup("rotate-key", "--yes");
        Path right = Files.copy(key, dir.resolve("right.key"));
        try (FastAgent agent = new FastAgent("-e", cluster.node.address())) {
            agent.await(() -> !operator.lastReport().path("ranges").isEmpty());
            Files.move(separate, key, StandardCopyOption.ATOMIC_MOVE);
            agent.await(() -> operator.lastReport().path("problem").asText().contains("lacks a key"));
            assertThat(operator.lastReport().get("ranges")).isEmpty();

            Files.move(right, key, StandardCopyOption.ATOMIC_MOVE);
            agent.await(() -> !operator.lastReport().path("ranges").isEmpty());
        }
        assertExit(backup("verify"), ExitCodes.OK, "the backup is intact");
    }

    @Test
    void theAgentWaitsForTheClusterAndExplainsAMissingToken() throws Exception {
        operator.prepare();
        cluster.node.requests.clear();
        cluster.refuse(SOURCE, 401, "unauthorized");
        Result result = operator.runAgentUntil(() -> {
            if (!cluster.requests(SOURCE).isEmpty()) {
                cluster.become("ours");
            }
            return operator.hasCommitted();
        });

        assertThat(result.out()).contains("Waiting for the cluster", "--allow backup");
        List<FakeNode.Request> reports = cluster.requests("PUT /v1/admin/backup/progress");
        assertThat(reports.get(reports.size() - 1).body())
                .as("the last report lets another agent take over")
                .doesNotContain("\"agent\"");
    }

    @Test
    void aRotatedKeyTakesEffectAfterTheConfirmationAndOpensOlderData() throws Exception {
        operator.backUpOneKey();
        Path old = Files.copy(key, dir.resolve("old.key"));
        assertExit(backup("rotate-key"), ExitCodes.USAGE, "confirm with --yes");
        assertThat(key).hasSameTextualContentAs(old);
        String saved = Files.readString(dir.resolve("backup.key.rotated"));

        cluster.node.requests.clear();
        Result agent = operator.runAgentUntil(() -> {
            if (operator.hasCommitted() && Files.mismatch(key, old) < 0) {
                assertExit(backup("rotate-key", "--yes"), ExitCodes.OK, "rotated");
            }
            return Files.mismatch(key, old) >= 0
                    && backup("verify", "--key-file", old).out().contains("newer key file");
        });

        assertThat(agent.out()).contains("Switched to the rotated key.");
        assertThat(key).hasContent(saved);
        assertExit(backup("verify"), ExitCodes.OK, "the backup is intact");
    }

    @Test
    void aVerificationWithAnOutdatedKeyReportsNoDamageToTheCluster() throws Exception {
        operator.prepare();
        Path old = Files.copy(key, dir.resolve("old.key"));
        assertExit(backup("rotate-key", "--yes"), ExitCodes.OK, "rotated");
        operator.backUpOneKey();
        operator.setStatus("on", store, "");

        assertExit(backup("verify", "--key-file", old), ExitCodes.ERROR, "does not open all of the backup");
        assertThat(cluster.requests("PUT /v1/admin/backup/verification")).isEmpty();
        assertExit(backup("verify"), ExitCodes.OK, "the backup is intact");
        assertThat(cluster.requests("PUT /v1/admin/backup/verification")).hasSize(1);
    }

    @Test
    void aVerificationThroughALinkReportsADamagedKeyIdToTheCluster() throws Exception {
        operator.backUpOneKey();
        operator.setStatus("on", store, "");
        Path link = Files.createSymbolicLink(dir.resolve("link"), store);
        Path object = objects("data").get(0);
        byte[] bytes = Files.readAllBytes(object);
        bytes[2] ^= 1;
        Files.write(object, bytes);

        Result result = backup("verify", "--from", link, "--key-file", key);

        assertThat(result.out()).contains("unknown key");
        assertExit(result, ExitCodes.ERROR, "the backup is damaged");
        assertThat(cluster.requests("PUT /v1/admin/backup/verification")).hasSize(1);
    }

    @Test
    void doesNotInstallAnUnrelatedKeyAsTheRotatedOne() {
        backup("create-key", key);
        KeyFile.create(dir.resolve("backup.key.rotated"), BackupKey.generate());
        assertExit(backup("rotate-key", "--key-file", key, "-y"), ExitCodes.CONFLICT, "lacks the current key");
    }

    @Test
    void explainsHowToRepeatARotationThatLeftAnEmptyFile() throws IOException {
        backup("create-key", key);
        Files.createFile(dir.resolve("backup.key.rotated"));
        assertExit(backup("rotate-key", "--key-file", key, "-y"), ExitCodes.CONFLICT, "move it elsewhere");
    }

    @Test
    void anEmptyBackupIsNoSuccessAndClearsNoAlert() {
        operator.prepare();
        operator.setStatus("on", store, "");
        assertExit(backup("verify"), ExitCodes.ERROR, "no complete copy");
        assertExit(backup("status", "--from", store), ExitCodes.ERROR, "no complete copy");
        assertThat(cluster.requests("PUT /v1/admin/backup/verification")).isEmpty();
    }

    @Test
    void namesEachDamagedObjectAndReportsItOnlyToItsOwnCluster() throws Exception {
        operator.backUpOneKey();
        Path object = objects("data").get(0);
        Files.write(object, new byte[(int) Files.size(object)]);
        Files.delete(store.resolve(ObjectStore.MARKER));
        String name = store.relativize(object).toString();

        operator.setStatus("on", dir.resolve("other"), "");
        assertExit(backup("verify"), ExitCodes.ERROR, name + " is damaged");
        cluster.become("theirs");
        operator.setStatus("on", store, "");
        assertExit(backup("verify", "--from", store), ExitCodes.ERROR, ObjectStore.MARKER + " is missing");
        assertThat(cluster.requests("PUT /v1/admin/backup/verification")).isEmpty();

        cluster.become("ours");
        operator.setStatus("on", store, "");
        assertExit(backup("verify"), ExitCodes.ERROR, "the backup is damaged");
        String report =
                cluster.requests("PUT /v1/admin/backup/verification").get(0).body();
        assertThat(Json.strings(Json.read(report).path("damaged"))).containsExactly(name, ObjectStore.MARKER);
    }

    @Test
    void noticesMissingNewestCommitsAndWorksWithoutTheCluster() throws Exception {
        operator.backUpOneKey();
        String generation =
                objects("commits").get(0).getParent().getParent().getFileName().toString();
        operator.setStatus("on", store, ",\"generation\":\"%s\",\"complete\":%d".formatted(generation, Long.MAX_VALUE));
        assertExit(backup("verify"), ExitCodes.ERROR, "lacks its newest commits");

        cluster.node.dropConnectionOn("GET /v1/ring");
        assertExit(backup("verify"), ExitCodes.OK, "verifying without the cluster");
        assertExit(backup("status"), ExitCodes.OK, "restorable ");
    }

    @Test
    void buildingAllCommandsLoadsNeitherTinkNorTheAwsSdk() throws Exception {
        Process help = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-verbose:class",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Gramme.class.getName(),
                        "--help")
                .redirectErrorStream(true)
                .start();
        List<String> loaded = help.inputReader().lines().toList();

        assertThat(loaded).anyMatch(line -> line.contains(StartCommand.class.getName()));
        assertThat(loaded).noneMatch(line -> line.contains("crypto.tink") || line.contains("awssdk"));
    }
}
