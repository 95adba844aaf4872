package io.gramme.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.backup.agent.AgentSettings;
import io.gramme.cli.api.AdminClient;
import io.gramme.cli.api.Await;
import io.gramme.cli.api.CliContext;
import io.gramme.cli.api.TargetCluster;
import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CliVersion;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.cli.command.ShellQuoting;
import io.gramme.cli.local.ManagedNodeDirectory;
import io.gramme.cli.local.SavedBackup;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The {@code gramme backup run} process that {@code start} launches with the saved settings. */
record BackgroundAgent(CliContext cli, SavedBackup saved) {
    private static final long TAKEOVER_MILLIS = AgentSettings.keeping(0).takeoverMillis();
    private static final Duration FIRST_COMMIT_TIMEOUT = Duration.ofSeconds(90);

    /** Whether, according to a status document, an agent is committing. */
    static boolean hasLiveAgent(JsonNode status) {
        return BackupRoutes.isOn(status)
                && status.hasNonNull("agent")
                && status.path("agentSilentMillis").asLong() < TAKEOVER_MILLIS;
    }

    /** The arguments have no secret and no relative path. */
    private List<String> arguments() {
        Map<String, String> settings = saved.settings();
        List<String> arguments = new ArrayList<>(List.of("backup", "run", settings.remove(StoreOptions.LOCATION)));
        StoreOptions.VARIABLES.forEach(settings::remove);
        TargetCluster target = cli.target();
        // The members come first, because a profile's own endpoints may have left the ring.
        settings.put(
                "endpoints",
                Stream.concat(cli.baseUris().stream(), target.baseUris().stream())
                        .distinct()
                        .map(URI::toString)
                        .collect(Collectors.joining(",")));
        StoreOptions.put(settings, "admin", target.admin());
        StoreOptions.put(settings, "profile", cli.profile);
        StoreOptions.put(settings, "ca", target.credentials().ca());
        StoreOptions.put(settings, "cert", target.credentials().cert());
        StoreOptions.put(settings, "key", target.credentials().key());
        for (String flag : List.of(StoreOptions.AWS_ROLES, StoreOptions.VIRTUAL_HOST)) {
            if (settings.remove(flag) != null) {
                arguments.add("--" + flag);
            }
        }
        settings.forEach((name, value) -> arguments.addAll(List.of("--" + name, value)));
        return arguments;
    }

    String commandLine() {
        Map<String, String> settings = saved.settings();
        String variables = StoreOptions.VARIABLES.stream()
                .filter(settings::containsKey)
                .map(name -> name + "=" + ShellQuoting.quoteIfNeeded(settings.getOrDefault(name, "")) + " ")
                .collect(Collectors.joining());
        return (variables.isEmpty() ? "" : "env " + variables)
                + arguments().stream().map(ShellQuoting::quoteIfNeeded).collect(Collectors.joining(" ", "gramme ", ""));
    }

    /** A hash of the release, and of the secrets that the agent reads only when it starts. */
    private String hashOfCredentials() throws IOException {
        Map<String, String> sources = new TreeMap<>(System.getenv());
        sources.keySet().removeIf(name -> !name.matches("AWS_.*|(?i)(https|no)_proxy"));
        sources.put("release", CliVersion.version());
        String file = saved.settings().get(StoreOptions.CREDENTIALS);
        if (file != null) {
            sources.put(file, Files.readString(Path.of(file), StandardCharsets.ISO_8859_1));
        }
        return UUID.nameUUIDFromBytes(sources.toString().getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /**
     * Launches the agent, or replaces one that has another release, has other credentials or does not commit. Waits until the cluster has
     * the report of a commit.
     */
    void ensureRunning(AdminClient admin) throws IOException {
        ManagedNodeDirectory agent = saved.agent();
        Path hashFile = saved.directory().resolve("credentials.hash");
        String hash = hashOfCredentials();
        if (!Files.exists(hashFile)
                || !Files.readString(hashFile).equals(hash)
                || !hasLiveAgent(admin.fetch(BackupRoutes.STATUS))) {
            saved.stopAgent();
        }
        JsonNode before = admin.fetch(BackupRoutes.STATUS);
        boolean isNew = agent.managedProcess().isEmpty();
        if (isNew) {
            PrivateFiles.write(hashFile, hash);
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
