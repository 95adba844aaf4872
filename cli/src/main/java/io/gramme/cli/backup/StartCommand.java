package io.gramme.cli.backup;

import static io.gramme.cli.backup.StoreOptions.KEEP;
import static io.gramme.cli.backup.StoreOptions.KEY_FILE;
import static io.gramme.cli.backup.StoreOptions.LOCATION;
import static io.gramme.cli.backup.StoreOptions.TOKEN_FILE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.backup.store.ObjectStore;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.CliResponse;
import io.gramme.cli.api.NodeHttp;
import io.gramme.cli.api.NodeHttp.CliRequest;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.local.SavedBackup;
import io.gramme.cli.output.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prepares the store, the key and a token, enables backups, and launches the agent. Every step can be repeated. */
@Command(
        name = "start",
        description =
                "Starts continuous backups: tests the store, creates a key file unless --key-file names an"
                        + " existing one, and launches the agent in the background. Repeating it restarts an agent that does not commit, and applies changed options and credentials. Omitted options keep their values, even for a new location.")
final class StartCommand implements Callable<Integer> {
    private static final String DEFAULT_KEEP = "14d";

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
        JsonNode source = BackupRoutes.fetch(admin, BackupRoutes.SOURCE);
        SavedBackup saved = SavedBackup.of(source.path("cluster").asText());
        Map<String, String> last = saved.settings();
        Map<String, String> previous = BackupOptions.savedFor(given, Stream.of(saved));
        Map<String, String> settings = StoreOptions.merge(given, previous.isEmpty() ? last : previous);
        String location = StoreOptions.require(settings, LOCATION, "LOCATION");
        JsonNode status = source.path("backup");
        String current = BackgroundAgent.hasLiveAgent(status)
                ? BackupRoutes.locationOf(status)
                : saved.agent().managedProcess().isPresent() ? last.get(LOCATION) : null;
        if (current != null && !current.equals(location)) {
            throw StoreSetup.otherBackup(current);
        }
        settings.putIfAbsent(KEY_FILE, saved.directory().resolve("backup.key").toString());
        settings.putIfAbsent(KEEP, DEFAULT_KEEP);
        PrivateFiles.createDirectory(saved.directory());
        String recorded;
        try (ObjectStore store =
                StoreOptions.openStore(settings, cli.timeoutOr(BackupOptions.SHORT_TIMEOUT), cli.console()::warn)) {
            recorded = new StoreSetup(cli, store, source, given, previous).prepare(settings, last.get(KEY_FILE));
        } catch (IOException e) {
            throw BackupOptions.failure(e);
        }
        warnOfSharedDisk(admin, location);
        boolean hasNewToken = prepareToken(admin, settings, saved.directory().resolve("token"));
        BackupRoutes.require(admin.send(
                CliRequest.json("PUT", BackupRoutes.STATUS, Json.object().put("location", recorded))));
        if (hasNewToken
                || !settings.equals(last)
                || !saved.hasEndpoints(cli.target().baseUris())) {
            saved.stopAgent();
        }
        saved.save(settings, cli.target().baseUris());
        BackgroundAgent agent = new BackgroundAgent(cli, saved);
        if (!noAgent) {
            agent.ensureRunning(admin);
        }
        report(settings, saved, agent);
        return ExitCodes.OK;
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
