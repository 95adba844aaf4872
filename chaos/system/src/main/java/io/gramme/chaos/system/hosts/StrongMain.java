package io.gramme.chaos.system.hosts;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.testkit.real.StrongTrials;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The entry point of {@code ./chaos/run strong}. It runs {@link StrongTrials} and {@code gramme verify} while each node
 * in turn is paused, partitioned and killed, and while a fourth joins. Then it checks that {@code gramme verify} fails
 * on a build with mutations. {@code chaos/strong} provides that build and the namespaces.
 */
public final class StrongMain {
    private static final int ROUNDS = 200;
    private static final int ROUNDS_PER_STEP = 9;
    private static final int VIOLATED = 11;
    private static final Duration SPREAD = Duration.ofMillis(400);
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Network network = new Network(new Capture());
    private final List<Host> founders = List.of(network.add("n1"), network.add("n2"), network.add("n3"));
    private final Host fourth = network.add("n4");
    private final Host client = network.add("client");
    private final String gramme = HostsMain.property("program");

    private StrongMain() {}

    public static void main(String[] arguments) {
        SystemCheck.runAndExit("strong", arguments, () -> {
            StrongMain run = new StrongMain();
            run.checkProduct();
            run.checkMutant();
        });
    }

    private Cluster bootstrap(String program, String name) throws IOException {
        Cluster cluster = new Cluster(founders, program, name);
        cluster.bootstrap(() -> {});
        cluster.awaitHealthy();
        cluster.type(founders.get(0), List.of("cluster", "enable", "strong", "--yes"));
        return cluster;
    }

    private void checkProduct() throws IOException, InterruptedException {
        Cluster cluster = bootstrap(gramme, "product");
        Process healthy = verify(cluster, "healthy", "--duration", "15s");
        assertThat(result(healthy, "healthy").path("result").asText()).isEqualTo("passed");
        assertThat(healthy.exitValue()).isZero();

        try (StrongTrials trials = new StrongTrials(cluster::clientBuilder)) {
            trials.pauseAHolder(environment(cluster));
            Process faulty = verify(cluster, "faults", "--duration", "30m", "--rate", "100");
            for (Host host : founders) {
                fault(
                        trials,
                        cluster,
                        host + " paused",
                        () -> cluster.signal(host, "-STOP"),
                        () -> cluster.signal(host, "-CONT"));
                fault(trials, cluster, host + " partitioned", () -> isolate(host), network.wires::heal);
                fault(trials, cluster, host + " killed", () -> cluster.kill(host), () -> cluster.start(host));
            }
            log(fourth + " joins");
            cluster.add(fourth);
            trials.during(ROUNDS - founders.size() * 6 * ROUNDS_PER_STEP, SPREAD, () -> cluster.join(fourth));
            cluster.awaitAllOwners();
            log(trials.check(ROUNDS));
            faulty.destroy();
            assertThat(result(faulty, "faults").path("result").asText()).isEqualTo("passed");
        } finally {
            cluster.killAll();
        }
    }

    private void fault(StrongTrials trials, Cluster cluster, String title, Runnable begin, Runnable end) {
        log(title);
        trials.during(ROUNDS_PER_STEP, Duration.ZERO, begin);
        trials.during(ROUNDS_PER_STEP, SPREAD, end);
        cluster.awaitAllOwners();
    }

    /** Clients still reach the node, so it could return stale values or accept writes on its own. */
    private void isolate(Host host) {
        network.isolate(host, founders);
    }

    private void checkMutant() throws IOException, InterruptedException {
        Cluster cluster = bootstrap(HostsMain.property("mutant"), "mutant");
        try {
            Process verify =
                    verify(cluster, "mutant", "--duration", "30s", "--wait", "30s", "--clients", "32", "--keys", "8");
            TimeUnit.SECONDS.sleep(10);
            isolate(founders.get(2));
            TimeUnit.SECONDS.sleep(15);
            network.wires.heal();
            JsonNode checks = result(verify, "mutant").path("checks");
            assertThat(verify.exitValue()).isEqualTo(VIOLATED);
            assertThat(checks.path(0).path("result").asText())
                    .as("plain writes")
                    .isEqualTo("violated");
            assertThat(checks.path(1).path("result").asText()).as("strong keys").isEqualTo("violated");
        } finally {
            cluster.killAll();
        }
    }

    private Map<String, String> environment(Cluster cluster) {
        String endpoints =
                founders.stream().map(host -> Cluster.data(host).toString()).collect(Collectors.joining(","));
        return Map.of(
                "GRAMME_ENDPOINTS", endpoints,
                "GRAMME_TOKEN", cluster.token(),
                "GRAMME_CA", cluster.authority().toString(),
                "GRAMME_DIR", client.directory().toString());
    }

    private Process verify(Cluster cluster, String name, String... options) {
        List<String> variables = new ArrayList<>();
        environment(cluster).forEach((variable, value) -> variables.add(variable + "=" + value));
        List<String> command = new ArrayList<>(List.of(gramme, "verify", "--quiet", "-o", "json"));
        command.addAll(List.of(options));
        return client.start(name + ".json", variables, command);
    }

    private JsonNode result(Process verify, String name) throws IOException, InterruptedException {
        assertThat(verify.waitFor(5, TimeUnit.MINUTES))
                .as("gramme verify ended")
                .isTrue();
        String output = Files.readString(client.directory().resolve(name + ".json"));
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
