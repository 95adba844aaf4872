package io.gramme.chaos.regions;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RegionTopology;
import io.gramme.chaos.cluster.RequestTap;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.DiskLosses;
import io.gramme.chaos.oracle.LogicalWrite;
import io.gramme.chaos.oracle.Oracle;
import io.gramme.chaos.oracle.ReadCheck;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.oracle.Responders;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.cluster.transport.AntiEntropyMessage.KeyedRecord;
import io.gramme.node.cluster.transport.RelayMessage;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.cluster.transport.RoundMessage;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.RecordCodec;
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

/**
 * Each oracle accepts what the nodes really do, and rejects a forged claim. Machines 0 and 1 are in ap, 2 and 3 in eu.
 */
class RegionOraclesTest {
    private static final BootstrappedDisks DISKS = new BootstrappedDisks();
    private static final ClusterShape SHAPE = ClusterShape.of(4)
            .with("replication.partitions", "4")
            .with(RegionTopology.of(List.of("ap", "ap", "eu", "eu")));
    private static final Key KEY = Key.of("kv", "k");

    private final List<String> problems = new ArrayList<>();
    private final FindingsSink findings = new FindingsSink(problems::add, event -> {});
    private Cluster cluster;
    private ResponderTracker responders;

    @BeforeEach
    void startCluster() throws IOException {
        cluster = Cluster.serving(new Simulation(1, Trace.hashOnly()), SHAPE, DISKS);
        cluster.run(Duration.ofSeconds(3));
        responders = new ResponderTracker(cluster, false, new DiskLosses(cluster, false, machine -> false));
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
                "write",
                Deadline.after(Cluster.BUDGET_MILLIS));
    }

    private WriteResult.Written write(WriteRequest request, Consumer<WriteResult> observer) {
        return (WriteResult.Written) cluster.await(cluster.node(0).write(request, observer));
    }

    private void cutRegions() {
        cluster.simulation().network().partition(List.of("n1", "n2"), List.of("n3", "n4"));
    }

    private long nowNanos() {
        return cluster.simulation().loop().nowNanos();
    }

    private void assertReportsOnly(String text) {
        assertThat(problems).isNotEmpty().allMatch(problem -> problem.contains(text));
        problems.clear();
    }

    @Test
    void detectsALocalRequestThatWaitsForAnotherRegion() {
        IndependenceCheck independence = new IndependenceCheck(cluster, findings);

        write(request(RegionQuorum.LOCAL), independence.observeLocal(cluster.node(0), "write"));
        assertThat(problems).isEmpty();

        write(request(RegionQuorum.EACH), independence.observeLocal(cluster.node(0), "write"));
        assertReportsOnly("without any fault in region ap");
    }

    @Test
    void detectsANodeMarkedDeadWithoutAFaultInItsRegion() {
        IndependenceCheck independence = new IndependenceCheck(cluster, findings);
        cutRegions();
        cluster.run(Duration.ofSeconds(30));
        independence.checkFailureDetectors();
        assertThat(problems).isEmpty();

        cluster.machine(1).endProcess();
        cluster.run(Duration.ofSeconds(30));
        independence.checkFailureDetectors();
        assertReportsOnly("n1 considers n2 dead");

        independence.onFaultIn("ap");
        independence.checkFailureDetectors();
        assertThat(problems).isEmpty();
    }

    @Test
    void detectsAcknowledgementsWithTooFewRegionsOrCopies() {
        RegionAckCheck check = new RegionAckCheck(cluster, responders, true, findings);
        WriteRequest eachRegionWrite = request(RegionQuorum.EACH);
        write(eachRegionWrite, check.onWrite(cluster.node(0), eachRegionWrite));
        assertThat(problems).isEmpty();
        cutRegions();

        WriteResult.Written local = write(request(RegionQuorum.LOCAL), check.onWrite(cluster.node(0), eachRegionWrite));
        assertReportsOnly("with regions=EACH succeeded in [ap]");

        check.onWrite(cluster.node(0), eachRegionWrite)
                .accept(local.withRegions(new AchievedRegions(List.of("ap", "eu"), 2)));
        assertReportsOnly("region eu has 0 of 2 copies");
    }

    @Test
    void allowsLossOnlyOfALostRegionsLocalWritesSinceTheReportedTime() {
        List<Responders> writes = new ArrayList<>();
        for (RegionQuorum regions : List.of(RegionQuorum.LOCAL, RegionQuorum.LOCAL, RegionQuorum.EACH)) {
            WriteRequest request = request(regions);
            writes.add(responders.of(
                    "ap",
                    ResponderTracker.RequestedQuorum.of(request),
                    write(request, result -> {}).achievedQuorum()));
        }

        responders.onLoss("eu", Long.MIN_VALUE, Long.MAX_VALUE);
        assertThat(writes).noneMatch(responders::mayBeLost);

        responders.onLoss("ap", Long.MIN_VALUE, Long.MAX_VALUE);
        responders.onReportedSafe(writes.get(1).responseNanos());
        assertThat(writes).map(responders::mayBeLost).containsExactly(false, true, false);
    }

    @Test
    void detectsAStaleReadOnlyIfItsRegionsOverlapThoseOfTheWrite() {
        Oracle oracle = new Oracle(Set.of(), new Oracle.Conditions(false, true), this::nowNanos);
        ReadCheck check = new ReadCheck(oracle, responders, key -> {});
        cutRegions();
        WriteRequest request = request(RegionQuorum.LOCAL);
        LogicalWrite write =
                oracle.begin(new LogicalWrite.WriteSpec(KEY, request.mutation().content(), null, null, false));
        LogicalWrite.Attempt attempt = oracle.beginAttempt(write, nowNanos(), Cluster.BUDGET_MILLIS);
        write(
                request,
                result -> oracle.onResponse(
                        write,
                        attempt,
                        result,
                        achieved -> responders.of("ap", ResponderTracker.RequestedQuorum.of(request), achieved)));
        AchievedQuorum local = ((ReadResult.NotFound) cluster.await(cluster.read(2, KEY))).achievedQuorum();
        Consumer<AchievedQuorum> read = achieved -> check.check(
                new ReadCheck.IssuedRead(
                        KEY,
                        nowNanos(),
                        null,
                        0,
                        0,
                        0,
                        responders.of("eu", new ResponderTracker.RequestedQuorum(KEY, null, null), achieved)),
                new ReadResult.NotFound(null, achieved),
                "a read");

        read.accept(local);
        assertThat(oracle.problems()).isEmpty();

        read.accept(local.withRegions(new AchievedRegions(List.of("eu", "ap"), 2)));
        assertThat(oracle.problems()).singleElement().asString().contains("yet write #1 was acknowledged");
    }

    @Test
    void detectsALagReportThatIgnoresAMissingWrite() {
        ReportedLagCheck lag =
                new ReportedLagCheck(cluster, new RegionOracles.Conditions(false, true, machine -> false), findings);
        cutRegions();
        lag.onAcknowledged(cluster.node(0), KEY, write(request(RegionQuorum.LOCAL), result -> {}));
        cluster.run(Duration.ofSeconds(20));
        lag.checkReports();
        assertThat(problems).isEmpty();

        lag.checkComplete(cluster.node(0), "eu", nowNanos());
        assertReportsOnly("reports that region eu has its writes");

        lag.checkSurvivesLoss(cluster.node(2), "ap", nowNanos());
        assertReportsOnly("would survive its loss");
    }

    @Test
    void detectsASecondRelayOfTheSameDot() {
        WanTrafficCheck wanTraffic = new WanTrafficCheck(cluster, findings);
        List<Request> relays = new ArrayList<>();
        cluster.tapRequests(new RequestTap() {
            @Override
            public void onPeerRequest(int machine, NodeId peer, Request request, int budgetMillis) {
                if (request instanceof RelayMessage.Relay) {
                    relays.add(request);
                    wanTraffic.onCrossing("ap", "eu", peer, request);
                }
            }
        });
        write(request(RegionQuorum.EACH), result -> {});
        write(request(RegionQuorum.EACH), result -> {});
        assertThat(relays).hasSize(2);
        assertThat(problems).isEmpty();

        wanTraffic.onCrossing("ap", "eu", cluster.node(2).id(), relays.get(1));
        assertReportsOnly("again without a new dot");
    }

    @Test
    void detectsALatePushUnlessTheGatewayLacksTheRecord() {
        WanTrafficCheck wanTraffic = new WanTrafficCheck(cluster, findings);
        write(request(RegionQuorum.EACH), result -> {});
        RunningNode gateway = cluster.node(2);
        byte[] record = RecordCodec.encode(ReplicaInspector.liveRecord(gateway, KEY));
        Consumer<Key> push = key -> wanTraffic.onCrossing(
                "ap",
                "eu",
                gateway.id(),
                new RoundMessage.RoundRecords(0, gateway.ring().epoch(), List.of(new KeyedRecord(key, record))));
        Key missing = Key.of("kv", "missing");
        push.accept(KEY);
        push.accept(missing);
        cluster.run(Duration.ofSeconds(3));

        push.accept(missing);
        assertThat(problems).isEmpty();

        push.accept(KEY);
        assertReportsOnly("which has long had");
    }
}
