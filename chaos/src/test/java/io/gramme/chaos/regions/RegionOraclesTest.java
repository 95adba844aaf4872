package io.gramme.chaos.regions;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.Geography;
import io.gramme.chaos.cluster.RequestTap;
import io.gramme.chaos.oracle.DiskLosses;
import io.gramme.chaos.oracle.LogicalWrite;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.Reach;
import io.gramme.chaos.oracle.Reaches;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.RelayMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each oracle accepts what the nodes really do, and rejects a forged claim. Machines 0 and 1 are in ap, 2 and 3 in eu. */
class RegionOraclesTest {
    private static final BootstrappedDisks DISKS = new BootstrappedDisks();
    private static final ClusterShape SHAPE =
            ClusterShape.of(4).with("replication.partitions", "4").with(Geography.of(List.of("ap", "ap", "eu", "eu")));
    private static final Key KEY = Key.of("kv", "k");

    private final List<String> problems = new ArrayList<>();
    private final Findings findings = new Findings(problems::add, event -> {});
    private Cluster cluster;
    private Reaches reaches;

    @BeforeEach
    void startCluster() throws IOException {
        cluster = Cluster.ready(new Simulation(1, Trace.hashOnly()), SHAPE, DISKS);
        cluster.run(Duration.ofSeconds(3));
        reaches = new Reaches(cluster, false, new DiskLosses(cluster, false, machine -> false));
    }

    private WriteRequest request(RegionQuorum regions) {
        Content content = Content.value(
                ValueBytes.of("value"), "text/plain", cluster.node(0).wallMillis());
        return new WriteRequest(
                KEY,
                Mutation.of(content, false),
                null,
                null,
                WriteRequest.Options.DEFAULT.withRegions(regions),
                Cluster.BUDGET_MILLIS,
                "write");
    }

    private WriteResult.Written write(WriteRequest request, Consumer<WriteResult> observer) {
        return (WriteResult.Written) cluster.await(cluster.node(0).write(request, observer));
    }

    private void cut() {
        cluster.simulation().network().partition(List.of("n1", "n2"), List.of("n3", "n4"));
    }

    private long now() {
        return cluster.simulation().loop().nowNanos();
    }

    private void assertReportsOnly(String text) {
        assertThat(problems).isNotEmpty().allMatch(problem -> problem.contains(text));
        problems.clear();
    }

    @Test
    void independenceRejectsARequestThatWaitsForAnotherRegion() {
        Independence independence = new Independence(cluster, findings);

        write(request(RegionQuorum.LOCAL), independence.onLocal(cluster.node(0), "write"));
        assertThat(problems).isEmpty();

        write(request(RegionQuorum.EACH), independence.onLocal(cluster.node(0), "write"));
        assertReportsOnly("without any fault in region ap");
    }

    @Test
    void independenceRejectsADeathThatNoFaultInTheRegionExplains() {
        Independence independence = new Independence(cluster, findings);
        cut();
        cluster.run(Duration.ofSeconds(30));
        independence.checkDetectors();
        assertThat(problems).isEmpty();

        cluster.machine(1).endProcess();
        cluster.run(Duration.ofSeconds(30));
        independence.checkDetectors();
        assertReportsOnly("n1 considers n2 dead");

        independence.onFaultIn("ap");
        independence.checkDetectors();
        assertThat(problems).isEmpty();
    }

    @Test
    void acknowledgementsRejectTooFewRegionsAndARegionWithoutCopies() {
        Acknowledgements check = new Acknowledgements(cluster, reaches, true, findings);
        WriteRequest each = request(RegionQuorum.EACH);
        write(each, check.onWrite(cluster.node(0), each));
        assertThat(problems).isEmpty();
        cut();

        WriteResult.Written local = write(request(RegionQuorum.LOCAL), check.onWrite(cluster.node(0), each));
        assertReportsOnly("with regions=EACH succeeded in [ap]");

        check.onWrite(cluster.node(0), each).accept(local.in(new AchievedRegions(List.of("ap", "eu"), 2)));
        assertReportsOnly("region eu has 0 of 2 copies");
    }

    @Test
    void aLostRegionExcusesOnlyItsLocalWritesSinceTheReportedTime() {
        List<Reach> writes = new ArrayList<>();
        for (RegionQuorum regions : List.of(RegionQuorum.LOCAL, RegionQuorum.LOCAL, RegionQuorum.EACH)) {
            WriteRequest request = request(regions);
            writes.add(reaches.of(
                    "ap",
                    Reaches.Named.of(request),
                    write(request, result -> {}).achieved()));
        }

        reaches.onLoss("eu", Long.MIN_VALUE, Long.MAX_VALUE);
        assertThat(writes).noneMatch(reaches::mayBeLost);

        reaches.onLoss("ap", Long.MIN_VALUE, Long.MAX_VALUE);
        reaches.onReportedSafe(writes.get(1).nanos());
        assertThat(writes).map(reaches::mayBeLost).containsExactly(false, true, false);
    }

    @Test
    void overlapRejectsAStaleReadOnlyIfItsRegionsMeetThoseOfTheWrite() {
        Oracle oracle = new Oracle(Set.of(), new Oracle.Promises(false, true), this::now);
        ReadCheck check = new ReadCheck(oracle, reaches, key -> {});
        cut();
        WriteRequest request = request(RegionQuorum.LOCAL);
        LogicalWrite write =
                oracle.begin(new LogicalWrite.WriteSpec(KEY, request.mutation().content(), null, null, false));
        LogicalWrite.Try attempt = oracle.send(write, now(), Cluster.BUDGET_MILLIS, "ap");
        write(
                request,
                result -> oracle.onResponse(
                        write, attempt, result, achieved -> reaches.of("ap", Reaches.Named.of(request), achieved)));
        AchievedQuorum local = ((ReadResult.NotFound) cluster.await(cluster.read(2, KEY))).achieved();
        Consumer<AchievedQuorum> read = achieved -> check.check(
                new ReadCheck.Asked(
                        KEY, now(), null, 0, 0, 0, reaches.of("eu", new Reaches.Named(KEY, null, null), achieved)),
                new ReadResult.NotFound(null, achieved),
                "a read");

        read.accept(local);
        assertThat(oracle.problems()).isEmpty();

        read.accept(local.in(new AchievedRegions(List.of("eu", "ap"), 2)));
        assertThat(oracle.problems()).singleElement().asString().contains("yet write #1 was acknowledged");
    }

    @Test
    void honestLagRejectsAReportThatPassesAMissingWrite() {
        HonestLag lag = new HonestLag(cluster, new RegionOracles.Conditions(false, true, machine -> false), findings);
        cut();
        lag.onAcknowledged(cluster.node(0), KEY, write(request(RegionQuorum.LOCAL), result -> {}));
        cluster.run(Duration.ofSeconds(20));
        lag.checkReports();
        assertThat(problems).isEmpty();

        lag.onComplete(cluster.node(0), "eu", now());
        assertReportsOnly("reports that region eu has its writes");

        lag.onSafe(cluster.node(2), "ap", now());
        assertReportsOnly("would survive its loss");
    }

    @Test
    void crossingsRejectASecondRelayOfADot() {
        Crossings crossings = new Crossings(this::now, findings);
        List<Request> relays = new ArrayList<>();
        cluster.tapRequests(new RequestTap() {
            @Override
            public void onPeerRequest(int machine, NodeId peer, Request request, int budgetMillis) {
                if (request instanceof RelayMessage.Relay) {
                    relays.add(request);
                    crossings.onCrossing("ap", "eu", request);
                }
            }
        });
        write(request(RegionQuorum.EACH), result -> {});
        write(request(RegionQuorum.EACH), result -> {});
        assertThat(relays).hasSize(2);
        assertThat(problems).isEmpty();

        crossings.onCrossing("ap", "eu", relays.get(1));
        assertReportsOnly("again without a new dot");
    }
}
