package io.gramme.chaos.system.hosts;

import static io.gramme.chaos.system.SystemCheck.log;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.chaos.system.SystemCheck;
import io.gramme.client.Codec;
import io.gramme.client.GrammeClient;
import io.gramme.testkit.Await;
import io.gramme.testkit.measure.CommandOptions;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The entry point of {@code ./chaos/run regions}. It adds a second region to a cluster under load, cuts the link
 * between them while both take writes and increments, and finally destroys the home region. The commands are those of
 * {@code docs/how-to/add-and-remove-regions.md}. {@code chaos/hosts} provides the namespaces.
 */
public final class RegionsMain {
    /** In each direction, for a round trip of 100 ms. */
    private static final Link WIDE_AREA = new Link(0, 50);

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Network network = new Network(new PacketCapture());
    private final List<Host> euHosts = List.of(network.add("n1"), network.add("n2"), network.add("n3"));
    private final List<Host> usHosts = List.of(network.add("n4"), network.add("n5"), network.add("n6"));
    private final Cluster cluster = new Cluster(euHosts, HostsMain.property("program"), "regions");

    private RegionsMain() {
        network.add("client");
    }

    public static void main(String[] arguments) {
        SystemCheck.runAndExit(
                "usage: ./chaos/run regions [--seconds N]",
                () -> new CommandOptions("seconds=300", List.of(arguments)).number("seconds"),
                cutSeconds -> {
                    new RegionsMain().run(cutSeconds);
                    return true;
                });
    }

    private void run(int cutSeconds) throws IOException, InterruptedException {
        try {
            setInterRegionLink(WIDE_AREA);
            cluster.bootstrap(List.of("--region", "eu"), () -> {});
            cluster.awaitHealthy();
            cluster.runCli(euHosts.get(0), List.of("bucket", "set", RegionLoad.COUNTER_BUCKET, "siblings=merge"));
            cluster.runCli(euHosts.get(0), List.of("cluster", "enable", "strong", "--yes"));
            RegionLoad eu = createLoad("eu", euHosts);
            eu.start();
            RegionLoad us = addRegion(eu);
            us.start();
            cutAndHeal(eu, us, cutSeconds);
            destroyHomeRegion(eu, us);
        } finally {
            cluster.killAll();
        }
    }

    private RegionLoad createLoad(String region, List<Host> hosts) {
        GrammeClient.Builder builder = GrammeClient.builder()
                .trust(cluster.caCertificate())
                .token(cluster.token())
                .attemptTimeout(Duration.ofSeconds(5))
                .requestTimeout(Duration.ofSeconds(30));
        hosts.forEach(host -> builder.endpoint(Cluster.dataUri(host).toString()));
        return new RegionLoad(region, builder.region(region).build());
    }

    private void setInterRegionLink(Link link) {
        euHosts.forEach(euHost -> usHosts.forEach(usHost -> network.setLink(euHost, usHost, link)));
    }

    private RegionLoad addRegion(RegionLoad eu) throws IOException {
        for (Host host : usHosts) {
            cluster.add(host, List.of("--region", "us"));
        }
        Await.until("the new nodes are not known", TIMEOUT, 250, () -> {
            JsonNode unjoinedNodes =
                    cluster.query(euHosts.get(0), "/v1/admin/members").path("withoutSeat");
            return unjoinedNodes.size() == usHosts.size() ? "" : unjoinedNodes.toString();
        });
        List<String> earlierKeys = List.copyOf(eu.acknowledgedAt.keySet());
        log("adding the region us; " + eu);
        cluster.runCli(euHosts.get(0), List.of("plan", "region", "add", "us", "--n", "3", "--commit", "--yes"));
        cluster.awaitHealthy();
        RegionLoad us = createLoad("us", usHosts);
        assertThat(earlierKeys).isNotEmpty();
        assertThat(us.findMissing(earlierKeys))
                .as("the keys that the new region lacks")
                .isEmpty();
        log("us is serving, and has all " + earlierKeys.size() + " earlier keys");
        return us;
    }

    private void cutAndHeal(RegionLoad eu, RegionLoad us, int seconds) throws InterruptedException {
        TimeUnit.SECONDS.sleep(5);
        setInterRegionLink(Link.CUT);
        log("the link is cut; " + eu + "; " + us);
        List<Long> incrementsBefore = List.of(eu.totalIncrements(), us.totalIncrements());
        TimeUnit.SECONDS.sleep(seconds);
        assertThat(eu.totalIncrements() - incrementsBefore.get(0))
                .as("the increments of eu in the cut")
                .isGreaterThan(seconds);
        assertThat(us.totalIncrements() - incrementsBefore.get(1))
                .as("the increments of us in the cut")
                .isGreaterThan(seconds);
        assertThat(us.findMissing(List.of("eu-" + (eu.acknowledgedAt.size() - 1))))
                .as("a write during the cut")
                .isNotEmpty();
        for (Host host : cluster.hosts()) {
            assertThat(cluster.query(host, "/v1/admin/hints").path("pending").asInt(-1))
                    .as("the hints on %s", host)
                    .isZero();
        }
        System.out.print(cluster.runCli(usHosts.get(0), List.of("cluster", "regions")));
        setInterRegionLink(WIDE_AREA);
        log("the link is back; " + eu + "; " + us);
        cluster.runCli(euHosts.get(0), List.of("cluster", "wait", "--for", "caught-up", "--timeout", "80s"));
        log("the regions have caught up under load");
        eu.stop();
        us.stop();
        cluster.runCli(euHosts.get(0), List.of("cluster", "wait", "--for", "caught-up", "--timeout", "80s"));
        for (RegionLoad reader : List.of(eu, us)) {
            assertThat(reader.findMissing(eu.acknowledgedAt.keySet()))
                    .as("the keys of eu missing in " + reader.region)
                    .isEmpty();
            assertThat(reader.findMissing(us.acknowledgedAt.keySet()))
                    .as("the keys of us missing in " + reader.region)
                    .isEmpty();
            for (int i = 0; i < RegionLoad.COUNTER_KEYS; i++) {
                assertThat(reader.readCounter(i))
                        .as("counter %d in %s", i, reader.region)
                        .isEqualTo(eu.increments.get(i) + us.increments.get(i));
            }
        }
        log("no request has failed, both regions have every key, and every counter is exact");
    }

    /** The link fails first, so that acknowledged writes are lost with the region. */
    private void destroyHomeRegion(RegionLoad eu, RegionLoad us) throws InterruptedException {
        long strongCount =
                us.client.strongBucket("stock", Codec.utf8(), Codec.utf8()).add("apples", 5);
        eu.start();
        us.start();
        TimeUnit.SECONDS.sleep(10);
        setInterRegionLink(Link.CUT);
        Instant cutAt = Instant.now();
        TimeUnit.SECONDS.sleep(5);
        eu.stop();
        euHosts.forEach(cluster::kill);
        TimeUnit.SECONDS.sleep(15);
        log("eu is destroyed; " + eu);
        JsonNode report = cluster.query(usHosts.get(0), "/v1/admin/regions").at("/regions/0");
        Instant replicatedUntil = Instant.parse(report.path("replicatedUntil").asText());
        cluster.runCli(usHosts.get(0), List.of("cluster", "recover", "--lost-region", "eu", "--yes"));
        cluster.forget(euHosts);
        cluster.awaitHealthy();
        us.stop();
        assertThat(replicatedUntil).as("the reported time").isBetween(cutAt.minusSeconds(10), cutAt);
        List<String> lost = us.findMissing(eu.acknowledgedAt.keySet());
        assertThat(lost)
                .as("the lost keys")
                .isNotEmpty()
                .allMatch(key -> !eu.acknowledgedAt.get(key).isBefore(replicatedUntil));
        assertThat(us.findMissing(us.acknowledgedAt.keySet()))
                .as("the keys of us")
                .isEmpty();
        assertThat(us.client.strongBucket("stock", Codec.utf8(), Codec.utf8()).add("apples", 1))
                .as("a strong key in its new home")
                .isEqualTo(strongCount + 1);
        log("us is healthy without a restart or a failed request. Gramme reported a loss from "
                + Duration.between(replicatedUntil, cutAt).toMillis() + " ms before the cut, and all " + lost.size()
                + " missing keys are later than that");
    }
}
