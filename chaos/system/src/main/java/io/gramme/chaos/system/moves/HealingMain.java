package io.gramme.chaos.system.moves;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.chaos.system.workload.LostWriteCheck;
import io.gramme.chaos.system.workload.ReadsAndWrites;
import io.gramme.chaos.system.workload.SdkClient;
import io.gramme.chaos.system.workload.WriteTracker;
import io.gramme.testkit.Await;
import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.load.Load;
import io.gramme.testkit.load.PhaseStats;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/**
 * The entry point of {@code ./chaos/run healing}. Five nodes and a spare run on loopback. While the network is cut in
 * two, nothing may be replaced. Then a node is killed under load, and without a command the spare must take over, no
 * request may fail, and no write may be missing after a second node has died.
 */
public final class HealingMain {
    private static final Duration DELAY = Duration.ofSeconds(20);
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int KEYS = 2_000;
    private static final int RATE = 100;

    private final RealCluster cluster;
    private final Path network;

    private HealingMain(RealCluster cluster) {
        this.cluster = cluster;
        this.network = cluster.directory().resolve("network.properties");
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit("healing", arguments, () -> {
            try (RealCluster cluster = RealCluster.builder().nodes(5).create()) {
                new HealingMain(cluster).run();
            }
        });
    }

    private void run() throws IOException, InterruptedException {
        cluster.nodes().forEach(node -> node.set("regions.emulation", network.toString()));
        RealNode spare = cluster.more("n6").set("node.replaceAfter", DELAY.toSeconds() + "s");
        setCut(spare, false);
        cluster.heal();
        spare.start();
        await(
                "the spare is not listed",
                status -> !status.at("/replacement/spares").isEmpty());
        cutInTwo(spare);

        WriteTracker writes = new WriteTracker("healing", KEYS, 400);
        PhaseStats stats;
        try (Load load = Load.atRate(RATE, new ReadsAndWrites(new SdkClient(cluster.client()), writes))
                .start()) {
            Thread.sleep(DELAY.toMillis());
            stats = load.startPhase("replacement");
            kill(3);
            await("no plan was committed", status -> isAt(status, "stage", "moving"));
            log("the spare is receiving the partitions");
            await("the cluster is not healthy", status -> status.path("healthy").asBoolean());
            assertThat(members()).containsExactlyInAnyOrder("n1", "n2", "n4", "n5", "n6");
            log("the spare has taken over");
            kill(4);
            await("the second death is not reported", status -> isAt(status, "brake", "no-spare"));
        }
        log("%d requests, %d failed, p99 %.0f ms", stats.requestCount(), stats.failures(), stats.percentileMillis(99));
        assertThat(stats.failures()).as(stats.describeErrors()).isZero();
        assertThat(new LostWriteCheck(cluster.client(), writes).findWithMajorityAt(spare.data()))
                .isEmpty();
        log("every acknowledged write is present");
    }

    private void cutInTwo(RealNode spare) throws IOException {
        setCut(spare, true);
        await(
                "the minority reports no brake after twice the delay",
                status -> isAt(status, "brake", "several-down")
                        && status.at("/replacement/outage/downMillis").asLong() > 2 * DELAY.toMillis());
        log("the minority reports: " + status().at("/replacement/outage/text").asText());
        setCut(spare, false);
        await("the cluster has not healed", status -> status.path("healthy").asBoolean());
        assertThat(members()).containsExactlyInAnyOrder("n1", "n2", "n3", "n4", "n5");
    }

    /** The sides are fixed, because only a connection that was opened between them can be cut. */
    private void setCut(RealNode spare, boolean isCut) throws IOException {
        StringBuilder text = new StringBuilder(isCut ? "cut=minority\n" : "").append(entry(spare, "minority"));
        cluster.nodes().forEach(node -> text.append(entry(node, node.number() <= 2 ? "minority" : "majority")));
        Path next = Files.writeString(network.resolveSibling("network.new"), text);
        Files.move(next, network, StandardCopyOption.ATOMIC_MOVE);
    }

    private static String entry(RealNode node, String side) {
        return "region." + node.peer().substring(node.peer().lastIndexOf(':') + 1) + "=" + side + "\n";
    }

    private void kill(int number) {
        cluster.node(number).kill();
        log("n" + number + " was killed");
    }

    private static boolean isAt(JsonNode status, String field, String value) {
        return status.at("/replacement/outage/" + field).asText().equals(value);
    }

    private JsonNode status() {
        return cluster.adminJson(cluster.node(1), "/v1/admin/cluster");
    }

    private List<String> members() {
        return cluster.adminJson(cluster.node(1), "/v1/admin/members")
                .path("members")
                .findValuesAsText("name");
    }

    private void await(String problem, Predicate<JsonNode> condition) {
        Await.until(problem, TIMEOUT, 250, () -> {
            JsonNode status = status();
            return condition.test(status) ? "" : status.toString();
        });
    }
}
