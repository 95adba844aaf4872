package io.gramme.cli.backup;

import static io.gramme.cli.backup.StoreOptions.KEEP;
import static io.gramme.cli.backup.StoreOptions.KEY_FILE;
import static io.gramme.cli.backup.StoreOptions.LOCATION;
import static io.gramme.cli.backup.StoreOptions.TOKEN_FILE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.ObjectStore;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.ConfirmationPrompt;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.local.SavedBackup;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prepares the store, the key and a token, enables backups, and launches the agent. Every step can be repeated. */
@Command(
        name = "start",
        description =
                "Starts continuous backups: tests the store, creates a key file unless --key-file names an"
                        + " existing one, and launches the agent in the background. Repeating it starts an agent that has died, or applies changed options.")
final class StartCommand implements Callable<Integer> {
    private static final String DEFAULT_KEEP = "14d";
    private static final String TEST_OBJECT = "gramme-store-test";

    private final CliContext cli;

    @Mixin
    AgentOptions options = new AgentOptions();

    @Option(names = "--no-agent", description = "Launches no agent, and prints the command for a service.")
    boolean noAgent;

    StartCommand(CliContext cli) {
        this.cli = cli;
    }

    @Override
    public Integer call() throws IOException {
        KeyFile.requireNotInTlsOption(cli);
        Map<String, String> given = options.given();
        AdminClient admin = AdminClient.of(cli);
        JsonNode source = BackupRoutes.require(admin.get(BackupRoutes.SOURCE)).json();
        SavedBackup saved = SavedBackup.of(source.path("cluster").asText());
        Map<String, String> previous = saved.settings();
        Map<String, String> settings = StoreOptions.merge(given, previous);
        String location = StoreOptions.require(settings, LOCATION, "LOCATION");
        requireNoOtherBackup(source.path("backup"), saved, location);
        settings.putIfAbsent(KEY_FILE, saved.directory().resolve("backup.key").toString());
        PrivateFiles.createDirectory(saved.directory());
        try (ObjectStore store = StoreOptions.openStore(settings)) {
            prepareStore(store, settings, source, previous.get(KEY_FILE));
        } catch (IOException e) {
            throw BackupOptions.failure(e);
        }
        warnOfSharedDisk(admin, location);
        boolean hasNewToken = prepareToken(admin, settings, saved.directory().resolve("token"));
        BackupRoutes.require(admin.send(
                CliRequest.json("PUT", BackupRoutes.STATUS, Json.object().put("location", location))));
        if (hasNewToken || !settings.equals(previous) || !saved.hasEndpoints(cli.baseUris())) {
            saved.stopAgent();
        }
        saved.save(settings, cli.baseUris());
        BackgroundAgent agent = new BackgroundAgent(cli, saved);
        if (!noAgent) {
            agent.ensureRunning(admin);
        }
        report(settings, saved, agent);
        return ExitCodes.OK;
    }

    private static void requireNoOtherBackup(JsonNode status, SavedBackup saved, String location) {
        String other = BackgroundAgent.hasLiveAgent(status)
                ? status.path("location").asText()
                : saved.agent().managedProcess().isPresent() ? saved.settings().get(LOCATION) : null;
        if (other != null && !other.equals(location)) {
            throw new CommandFailure(
                    ExitCodes.CONFLICT,
                    "an agent is backing up this cluster to " + other,
                    "gramme backup stop, stop any service that runs an agent, and repeat this command");
        }
    }

    /** Writes nothing to the store until the key is known to be the right one, and to be saved. */
    private void prepareStore(
            ObjectStore store, Map<String, String> settings, JsonNode source, @Nullable String confirmedKeyFile)
            throws IOException {
        String cluster = source.path("cluster").asText();
        Path keyFile = Path.of(StoreOptions.require(settings, KEY_FILE, "--key-file"));
        AgentOptions.requireKeyOutside(store.location(), keyFile);
        boolean isNewKey = !Files.exists(keyFile);
        JsonNode status = source.path("backup");
        if (!Repository.isEmpty(store)) {
            if (isNewKey) {
                throw new CommandFailure(
                        ExitCodes.ERROR,
                        store.location() + " already holds a backup, and the key file " + keyFile + " does not exist",
                        "pass that backup's key with --key-file, or choose an empty location");
            }
            Repository.open(store, KeyFile.read(keyFile), Runnable::run).requireCluster(cluster);
            // A default could delete generations that an earlier --keep has preserved.
            StoreOptions.require(settings, KEEP, "--keep, such as 14d or forever,");
        } else if (status.path("state").asText().equals("on") && BackupRoutes.hasLocation(status, store.location())) {
            throw BackupRoutes.vanished(store.location());
        } else if (isNewKey) {
            KeyFile.create(keyFile, BackupKey.generate());
            cli.console().note("created the key file " + keyFile);
            if (cli.yes) {
                cli.console().warn(KeyFile.warning(keyFile));
            }
        }
        BackupKey key = KeyFile.read(keyFile);
        if (isNewKey || !keyFile.toString().equals(confirmedKeyFile)) {
            ConfirmationPrompt.get(
                    cli, KeyFile.warning(keyFile), "have you saved a copy?", "to start once you have saved a copy");
        }
        settings.putIfAbsent(KEEP, DEFAULT_KEEP);
        Repository.create(store, key, Runnable::run, cluster);
        test(store, !AgentOptions.FOREVER.equals(settings.get(KEEP)));
    }

    static void test(ObjectStore store, boolean deletes) throws IOException {
        byte[] content = "gramme backup start tests the store with this object.\n".getBytes(StandardCharsets.UTF_8);
        store.put(TEST_OBJECT, content);
        if (!Arrays.equals(store.get(TEST_OBJECT, 1, 2), Arrays.copyOfRange(content, 1, 3))) {
            throw new IOException(store.location() + " returned wrong bytes for a ranged read");
        } else if (!store.list(TEST_OBJECT).containsKey(TEST_OBJECT)) {
            throw new IOException(store.location() + " does not list an object that it has just stored");
        }
        try {
            if (deletes) {
                store.delete(TEST_OBJECT);
            }
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; allow deletes, or pass --keep forever", e);
        }
    }

    private void warnOfSharedDisk(AdminClient admin, String location) throws IOException {
        JsonNode nodeSettings = admin.fetch("/v1/admin/config").path("settings");
        String dataDirectory = nodeSettings
                .valueStream()
                .filter(setting -> setting.path("key").asText().equals("node.dataDir"))
                .map(setting -> setting.path("value").asText())
                .findFirst()
                .orElse("");
        if (!StoreOptions.isS3(location)
                && dataDirectory.startsWith("/")
                && Files.isDirectory(Path.of(dataDirectory))
                && Files.getFileStore(Path.of(dataDirectory)).equals(Files.getFileStore(Path.of(location)))) {
            cli.console()
                    .warn(location + " is on the same file system as a node's data, so one disk failure can destroy"
                            + " both");
        }
    }

    /**
     * Creates a token only if the cluster refuses the agent without a new one, because the first token of a cluster
     * would lock out all other clients. Returns whether it has created one.
     */
    private boolean prepareToken(AdminClient admin, Map<String, String> settings, Path file) throws IOException {
        settings.remove(TOKEN_FILE);
        if (accepts(admin, null)) {
            return false;
        }
        settings.put(TOKEN_FILE, file.toString());
        if (Files.exists(file) && accepts(admin, TargetCluster.readValidToken(file.toString()))) {
            return false;
        }
        String name = "backup-" + UUID.randomUUID().toString().substring(0, 8);
        ObjectNode request = Json.object().put("name", name);
        request.putArray("allow").add("backup");
        JsonNode created = admin.post("/v1/admin/tokens", request).orFail().json();
        PrivateFiles.write(file, created.path("token").asText() + "\n");
        cli.console().note("created the token " + name + " for the agent");
        return true;
    }

    private boolean accepts(AdminClient admin, @Nullable String token) {
        NodeHttp http = new NodeHttp(
                cli.timeoutOr(Duration.ofSeconds(5)), cli.target().credentials().withToken(token));
        CliResponse response = admin.with(http).get(BackupRoutes.SOURCE);
        return ExitCodes.ofStatus(response.status()) != ExitCodes.AUTH
                && response.orFail().isSuccess();
    }

    private void report(Map<String, String> settings, SavedBackup saved, BackgroundAgent agent) {
        ObjectNode json = Json.object()
                .put("location", settings.get(LOCATION))
                .put("keep", settings.get(KEEP))
                .put("keyFile", settings.get(KEY_FILE));
        ProcessHandle process = saved.agent().managedProcess().orElse(null);
        if (process != null) {
            json.put("pid", process.pid()).put("log", saved.agent().logFile().toString());
        }
        json.put("command", agent.commandLine());
        cli.console().document(json, () -> Json.outline(json));
        if (process == null) {
            cli.console().warn("backups are enabled, but no agent was launched; run the command as a service");
        } else {
            cli.console()
                    .note(
                            "the agent is running, but will not survive a reboot; for that, run the command as a service");
            cli.console().suggestNext("gramme backup status");
        }
    }
}
