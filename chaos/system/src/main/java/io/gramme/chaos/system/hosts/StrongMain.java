package io.gramme.chaos.system.hosts;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.testkit.real.StrongKeyWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The entry point of {@code ./chaos/run strong}. It runs {@link StrongKeyWorkload} and {@code gramme verify} while
 * each node in turn is paused, partitioned and killed, and while a fourth joins. Then it checks that {@code gramme
 * verify} fails on a build with mutations. {@code chaos/strong} provides that build and the namespaces.
 */
public final class StrongMain {
    private static final int ROUNDS = 200;
    private static final int ROUNDS_PER_STEP = 9;
    private static final int EXIT_VIOLATED = 11;
    private static final Duration ROUND_PAUSE = Duration.ofMillis(400);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Network network = new Network(new PacketCapture());
    private final List<Host> initialMembers = List.of(network.add("n1"), network.add("n2"), network.add("n3"));
    private final Host joiningHost = network.add("n4");
    private final Host clientHost = network.add("client");
    private final String executable = HostsMain.property("program");

    private StrongMain() {}

    public static void main(String[] arguments) {
        SystemCheck.runAndExit("strong", arguments, () -> {
            StrongMain run = new StrongMain();
            run.checkProduct();
            run.checkMutant();
        });
    }

    private Cluster bootstrap(String program, String name) throws IOException {
        Cluster cluster = new Cluster(initialMembers, program, name);
        cluster.bootstrap(() -> {});
        cluster.awaitHealthy();
        cluster.runCli(initialMembers.get(0), List.of("cluster", "enable", "strong", "--yes"));
        return cluster;
    }

    private void checkProduct() throws IOException, InterruptedException {
        Cluster cluster = bootstrap(executable, "product");
        Process healthyRun = startVerify(cluster, "healthy", "--duration", "15s");
        assertThat(awaitResult(healthyRun, "healthy").path("result").asText()).isEqualTo("passed");
        assertThat(healthyRun.exitValue()).isZero();

        try (StrongKeyWorkload trials = new StrongKeyWorkload(cluster::clientBuilder)) {
            trials.startAndPauseHolder(environment(cluster));
            Process runWithFaults = startVerify(cluster, "faults", "--duration", "30m", "--rate", "100");
            for (Host host : initialMembers) {
                runFault(
                        trials,
                        cluster,
                        host + " paused",
                        () -> cluster.signal(host, "-STOP"),
                        () -> cluster.signal(host, "-CONT"));
                runFault(trials, cluster, host + " partitioned", () -> isolate(host), network.virtualSwitch::heal);
                runFault(trials, cluster, host + " killed", () -> cluster.kill(host), () -> cluster.start(host));
            }
            log(joiningHost + " joins");
            cluster.add(joiningHost);
            trials.runRoundsDuring(
                    ROUNDS - initialMembers.size() * 6 * ROUNDS_PER_STEP, ROUND_PAUSE, () -> cluster.join(joiningHost));
            cluster.awaitAllOwners();
            log(trials.check(ROUNDS));
            runWithFaults.destroy();
            assertThat(awaitResult(runWithFaults, "faults").path("result").asText())
                    .isEqualTo("passed");
        } finally {
            cluster.killAll();
        }
    }

    private void runFault(StrongKeyWorkload trials, Cluster cluster, String title, Runnable inject, Runnable heal) {
        log(title);
        trials.runRoundsDuring(ROUNDS_PER_STEP, Duration.ZERO, inject);
        trials.runRoundsDuring(ROUNDS_PER_STEP, ROUND_PAUSE, heal);
        cluster.awaitAllOwners();
    }

    /** Clients still reach the node, so it could return stale values or accept writes on its own. */
    private void isolate(Host host) {
        network.isolate(host, initialMembers);
    }

    private void checkMutant() throws IOException, InterruptedException {
        Cluster cluster = bootstrap(HostsMain.property("mutant"), "mutant");
        try {
            Process process = startVerify(
                    cluster, "mutant", "--duration", "30s", "--wait", "30s", "--clients", "32", "--keys", "8");
            TimeUnit.SECONDS.sleep(10);
            isolate(initialMembers.get(2));
            TimeUnit.SECONDS.sleep(15);
            network.virtualSwitch.heal();
            JsonNode checks = awaitResult(process, "mutant").path("checks");
            assertThat(process.exitValue()).isEqualTo(EXIT_VIOLATED);
            assertThat(checks.path(0).path("result").asText())
                    .as("plain writes")
                    .isEqualTo("violated");
            assertThat(checks.path(1).path("result").asText()).as("strong keys").isEqualTo("violated");
        } finally {
            cluster.killAll();
        }
    }

    private Map<String, String> environment(Cluster cluster) {
        String endpoints = initialMembers.stream()
                .map(host -> Cluster.dataUri(host).toString())
                .collect(Collectors.joining(","));
        return Map.of(
                "GRAMME_ENDPOINTS", endpoints,
                "GRAMME_TOKEN", cluster.token(),
                "GRAMME_CA", cluster.caCertificate().toString(),
                "GRAMME_DIR", clientHost.directory().toString());
    }

    private Process startVerify(Cluster cluster, String name, String... options) {
        List<String> variables = new ArrayList<>();
        environment(cluster).forEach((variable, value) -> variables.add(variable + "=" + value));
        List<String> command = new ArrayList<>(List.of(executable, "verify", "--quiet", "-o", "json"));
        command.addAll(List.of(options));
        return clientHost.start(name + ".json", variables, command);
    }

    private JsonNode awaitResult(Process process, String name) throws IOException, InterruptedException {
        assertThat(process.waitFor(5, TimeUnit.MINUTES))
                .as("gramme verify ended")
                .isTrue();
        String output = Files.readString(clientHost.directory().resolve(name + ".json"));
        assertThat(output).as("the output of gramme verify").startsWith("{");
        JsonNode document = JSON.readTree(output);
        for (JsonNode check : document.path("checks")) {
            log("gramme verify (" + name + "): " + check.path("name").asText() + " "
                    + check.path("result").asText()
                    + ", " + check.path("completed") + " completed, " + check.path("failed") + " failed, "
                    + check.path("unknown") + " unknown");
            (check.path("detail").asText() + "\n" + check.path("counterexample").asText())
                    .strip()
                    .lines()
                    .forEach(line -> log("  " + line));
        }
        return document;
    }
}
