package io.gramme.cli.backup;

import static io.gramme.cli.backup.StoreOptions.KEEP;
import static io.gramme.cli.backup.StoreOptions.KEY_FILE;
import static io.gramme.cli.backup.StoreOptions.LOCATION;
import static io.gramme.cli.backup.StoreOptions.TOKEN_FILE;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.Stores;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.backup.format.BackupKey;
import io.gramme.backup.format.Repository;
import io.gramme.backup.store.ObjectStore;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.local.SavedBackup;
import io.gramme.cli.output.Json;
import io.gramme.common.text.Redaction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.function.LongFunction;
import org.jline.utils.Signals;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Runs the agent in the foreground. */
@Command(
        name = "run",
        description = "Runs the backup agent in the foreground until SIGTERM, as a service does; exits with 1 if its"
                + " last commit does not finish. With -o json, each log line is an object with time and message.")
final class RunCommand implements Callable<Integer> {
    private static final long RETRY_MILLIS = 1_000;

    private final CliContext cli;
    private final LongFunction<AgentSettings> settingsForKeep;
    private final List<String> stopSignals;

    @Mixin
    AgentOptions options = new AgentOptions();

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "A file with a token that allows backup. The agent notices when it changes.")
    @Nullable
    String tokenFile;

    RunCommand(CliContext cli) {
        this(cli, AgentSettings::keeping, List.of("TERM", "INT"));
    }

    /** @param stopSignals stop the agent instead of the process; none if the agent does not own the process */
    RunCommand(CliContext cli, LongFunction<AgentSettings> settingsForKeep, List<String> stopSignals) {
        this.cli = cli;
        this.settingsForKeep = settingsForKeep;
        this.stopSignals = stopSignals;
    }

    @Override
    public Integer call() throws InterruptedException {
        KeyFile.requireNotInTlsOption(cli);
        Map<String, String> given = options.given();
        Map<String, String> saved =
                BackupOptions.savedFor(given, SavedBackup.at(cli.target().baseUris()));
        Map<String, String> settings = StoreOptions.merge(given, saved);
        String location = StoreOptions.require(settings, LOCATION, "LOCATION");
        Path keyFile = Path.of(StoreOptions.require(settings, KEY_FILE, "--key-file"));
        String keep = StoreOptions.require(settings, KEEP, "--keep, such as 14d or forever,");
        ClusterLink link = new ClusterLink(cli.target(), tokenFile(settings), stateDirectory());
        ExecutorService downloads = BackupOptions.newDownloadPool();
        try (ObjectStore store = StoreOptions.openStore(settings, cli.timeoutOr(Stores.DEFAULT_TIMEOUT), this::log)) {
            AgentOptions.requireKeyOutside(location, keyFile);
            BackupKey key = KeyFile.read(keyFile);
            if (!Repository.isEmpty(store)) {
                // A wrong key is refused without waiting for the cluster.
                Repository existing = Repository.open(store, key, downloads);
                existing.requireNewestKey();
                AgentOptions.confirmKeep(cli, existing, saved.getOrDefault(KEEP, keep), keep);
            }
            JsonNode source = awaitCluster(link);
            if (BackupRoutes.locationOf(source.path("backup")).equals(location) && Repository.isEmpty(store)) {
                throw BackupRoutes.vanished(location);
            }
            String cluster = source.path("cluster").asText();
            run(link, Repository.create(store, key, downloads, cluster), AgentOptions.keepMillis(keep), keyFile);
            return ExitCodes.OK;
        } catch (IOException e) {
            throw BackupOptions.failure(e);
        } finally {
            downloads.shutdownNow();
        }
    }

    /** Under systemd, only the unit's own state directory is writable. */
    private static Path stateDirectory() {
        String directories = CliDirectory.firstNonBlank(System.getenv("STATE_DIRECTORY"));
        return directories == null
                ? CliDirectory.directory()
                : Path.of(directories.split(":", -1)[0]);
    }

    private @Nullable String tokenFile(Map<String, String> settings) {
        if (tokenFile != null && cli.token != null) {
            throw CommandFailure.usage("--token and --token-file contradict each other; pass one");
        } else if (tokenFile != null || CliDirectory.firstNonBlank(cli.token, System.getenv("GRAMME_TOKEN")) != null) {
            return tokenFile;
        }
        return CliDirectory.firstNonBlank(settings.get(TOKEN_FILE), TargetCluster.profileTokenFile(cli));
    }

    private JsonNode awaitCluster(ClusterLink link) throws InterruptedException {
        String logged = "";
        while (true) {
            try {
                return link.fetchSource();
            } catch (CommandFailure failure) {
                String reason = ClusterLink.describe(failure);
                if (!reason.equals(logged)) {
                    log("Waiting for the cluster: " + reason);
                }
                logged = reason;
                Thread.sleep(RETRY_MILLIS);
            }
        }
    }

    private void run(ClusterLink link, Repository repository, long keepMillis, Path keyFile)
            throws InterruptedException {
        AgentShell shell = new AgentShell(link, this::log);
        Map<String, Object> previousHandlers = new HashMap<>();
        for (String signal : stopSignals) {
            previousHandlers.put(signal, Signals.register(signal, shell::requestStop));
        }
        try {
            shell.runAgent(repository, settingsForKeep.apply(keepMillis), keyFile);
        } finally {
            previousHandlers.forEach(Signals::unregister);
        }
    }

    private void log(String message) {
        String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString();
        String text = Redaction.redact(message);
        if (cli.console().isTable()) {
            cli.console().line(time + " " + text);
        } else {
            cli.console().event(Json.object().put("time", time).put("message", text));
        }
    }
}
