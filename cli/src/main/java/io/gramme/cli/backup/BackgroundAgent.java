package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.local.ManagedNodeDirectory;
import io.gramme.cli.local.SavedBackup;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The {@code gramme backup run} process that {@code start} launches with the saved settings. */
record BackgroundAgent(CliContext cli, SavedBackup saved) {
    private static final long TAKEOVER_MILLIS = AgentSettings.keeping(0).takeoverMillis();
    private static final Duration FIRST_COMMIT_TIMEOUT = Duration.ofSeconds(90);

    /** Whether, according to a status document, an agent is committing. */
    static boolean hasLiveAgent(JsonNode status) {
        return status.path("state").asText().equals("on")
                && status.hasNonNull("agent")
                && status.path("agentSilentMillis").asLong() < TAKEOVER_MILLIS;
    }

    /** The arguments have no secret and no relative path. */
    private List<String> arguments() {
        Map<String, String> settings = saved.settings();
        List<String> arguments = new ArrayList<>(List.of("backup", "run", settings.remove(StoreOptions.LOCATION)));
        TargetCluster target = cli.target();
        settings.put("endpoints", target.baseUris().stream().map(URI::toString).collect(Collectors.joining(",")));
        StoreOptions.put(settings, "admin", target.admin());
        StoreOptions.put(settings, "profile", cli.profile);
        StoreOptions.put(settings, "ca", target.credentials().ca());
        StoreOptions.put(settings, "cert", target.credentials().cert());
        StoreOptions.put(settings, "key", target.credentials().key());
        if (settings.remove("aws-roles") != null) {
            arguments.add("--aws-roles");
        }
        settings.forEach((name, value) -> arguments.addAll(List.of("--" + name, value)));
        return arguments;
    }

    String commandLine() {
        return arguments().stream().map(ShellQuoting::quoteIfNeeded).collect(Collectors.joining(" ", "gramme ", ""));
    }

    /** Launches the agent unless it runs, and waits until the cluster has the report of a commit. */
    void ensureRunning(AdminClient admin) throws IOException {
        ManagedNodeDirectory agent = saved.agent();
        JsonNode before = admin.fetch(BackupRoutes.STATUS);
        boolean isNew = agent.managedProcess().isEmpty();
        if (isNew) {
            agent.start(arguments(), environment -> {
                // The operator's token allows more than the agent needs.
                environment.remove("GRAMME_TOKEN");
                environment.put(
                        "GRAMME_DIR", CliDirectory.directory().toAbsolutePath().toString());
            });
            cli.console()
                    .note("waiting for the agent's first commit"
                            + (hasLiveAgent(before) ? ", up to 30 s after the previous agent's last" : ""));
        }
        long sinceMillis = isNew ? before.path("time").asLong() : 0;
        Await.until(
                "the agent runs, but has not committed", ExitCodes.TIMEOUT, cli.timeoutOr(FIRST_COMMIT_TIMEOUT), () -> {
                    JsonNode status = admin.fetch(BackupRoutes.STATUS);
                    if (agent.managedProcess().isEmpty()) {
                        throw agent.startupFailure("the backup agent");
                    }
                    long reportMillis = status.path("time").asLong()
                            - status.path("agentSilentMillis").asLong();
                    return hasLiveAgent(status) && reportMillis > sinceMillis
                            ? ""
                            : String.join("", agent.lastLines(1)) + " (see " + agent.logFile() + ")";
                });
    }
}
