package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.RequestInterceptor.Rule;
import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.strong.ProposerReplies;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.Key;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.PlanRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Complete simulated nodes with strong keys enabled, for scripted tests of one key. Its owners are {@link #a}, {@link
 * #b} and {@link #c}, and {@link #interceptor} controls the requests between them.
 */
public final class StrongFixture {
    /** Settings with which a tombstone is purged within a few minutes, and its ledger entry a minute later. */
    public static final String[] FAST_PURGE = {"repair.purgeAfter", "1m", "repair.ledgerKeep", "1m"};

    /** Settings with which a held request outlasts the restore of a node. */
    public static final String[] LONG_TIMEOUTS = {"timeouts.request", "2m", "timeouts.replica", "1m"};

    private static final Duration WAIT_LIMIT = Duration.ofMinutes(5);

    public final SimCluster cluster = new SimCluster(40);
    public final RequestInterceptor interceptor = new RequestInterceptor(cluster.loop);
    public final List<StrongNode> nodes = new ArrayList<>();
    public final Key key;
    public final int partition;
    public final StrongNode a;
    public final StrongNode b;
    public final StrongNode c;

    private final List<Integer> seedPorts;
    private final String[] settings;
    private long lastRequestId;

    private StrongFixture(int size, String... settings) {
        this.settings = settings.clone();
        this.seedPorts = IntStream.range(0, size).mapToObj(StrongFixture::port).toList();
        IntStream.range(0, size).forEach(i -> startNode());
        RingChangeFixture.awaitServing(cluster, cluster.alive());
        Ring ring = nodes.get(0).ring();
        this.key = keys().filter(
                        each -> size == 3 || nonVoters(ring.partition(each)).size() == 2)
                .findFirst()
                .orElseThrow();
        this.partition = ring.partition(key);
        List<StrongNode> owners = new ArrayList<>(owners(partition));
        if (size > 3) {
            List<StrongNode> nonVoterOwners = nonVoters(partition);
            owners.removeAll(nonVoterOwners);
            owners = List.of(nonVoterOwners.get(0), owners.get(0), nonVoterOwners.get(1));
        }
        this.a = owners.get(0);
        this.b = owners.get(1);
        this.c = owners.get(2);
    }

    /**
     * Three nodes. They prefer {@code a} as the proposer, and then {@code b}.
     *
     * @param settings names and values, alternating
     */
    public static StrongFixture withThreeNodes(String... settings) {
        return new StrongFixture(3, settings).enableStrongKeys();
    }

    /** Like {@link #withFiveNodes}, but without strong keys, until {@link #enableStrongKeys}. */
    public static StrongFixture withFiveNodesNoStrongKeys() {
        return new StrongFixture(5);
    }

    /**
     * Five nodes, which can change the ring without {@code a} and {@code c}. Any owner may be the preferred proposer.
     */
    public static StrongFixture withFiveNodes() {
        return new StrongFixture(5).enableStrongKeys();
    }

    public StrongFixture enableStrongKeys() {
        cluster.enableStrongKeys();
        awaitVoting(a, b, c);
        run(Duration.ofSeconds(3));
        return this;
    }

    private static int port(int node) {
        return 7072 + 100 * node;
    }

    private StrongNode startNode() {
        Spec spec = new Spec("n" + (nodes.size() + 1), port(nodes.size()), seedPorts).with("storage.segment", "1MiB");
        for (int i = 0; i < settings.length; i += 2) {
            spec.with(settings[i], settings[i + 1]);
        }
        StrongNode node = new StrongNode(this, spec);
        nodes.add(node);
        node.start();
        return node;
    }

    private static Stream<Key> keys() {
        return IntStream.range(0, 1_000).mapToObj(i -> Key.of("b", "k" + i).strong());
    }

    /** Returns another key of the same partition. */
    public Key otherKey() {
        return keys().filter(each -> !each.equals(key) && a.ring().partition(each) == partition)
                .findFirst()
                .orElseThrow();
    }

    /** The owners in the order in which they are asked to propose. */
    private List<StrongNode> owners(int partition) {
        ReplicaSet owners = nodes.get(0).ring().current(partition);
        return IntStream.range(0, owners.size())
                .map(i -> owners.owner((partition + i) % owners.size()))
                .mapToObj(index -> nodes.stream()
                        .filter(node -> node.index() == index)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    private List<StrongNode> nonVoters(int partition) {
        return owners(partition).stream()
                .filter(node -> !node.ring().voters().nodes().contains(node.index()))
                .toList();
    }

    /** A client's first attempt of a new request. */
    public Attempt firstAttempt(long sinceVersion) {
        return new Attempt(new RequestId(1, ++lastRequestId), sinceVersion, false);
    }

    public static Attempt retryOf(Attempt first) {
        return new Attempt(first.id(), first.since(), true);
    }

    // Network

    /** Makes each owner propose its own requests, as it does when the preferred proposer is not ready. */
    public Rule proposeLocally() {
        return interceptor.replyWith(Propose.class, ProposerReplies.notReady());
    }

    /** Runs a step in which an owner neither sends nor receives the protocol's messages, and every owner proposes. */
    public <T> T runWithout(StrongNode absent, Supplier<T> step) {
        Rule dropped = interceptor.drop(StrongMessage.class).involving(absent);
        Rule localProposals = proposeLocally();
        T result = step.get();
        localProposals.remove();
        dropped.remove();
        return result;
    }

    /** Stops the background work that copies records, apart from transfers to new owners. */
    public Rule stopRepair() {
        return interceptor.drop(AntiEntropyMessage.class, Offer.class);
    }

    /** Replaces the network partition with one between these nodes and all others. */
    public void isolate(StrongNode... side) {
        List<StrongNode> inside = List.of(side);
        cluster.net.heal();
        cluster.partition(
                inside.stream().map(node -> node.spec.address).toList(),
                nodes.stream()
                        .filter(node -> !inside.contains(node))
                        .map(node -> node.spec.address)
                        .toList());
    }

    public void heal() {
        cluster.net.heal();
    }

    // Ring changes

    /** Starts a node that is not a member yet. */
    public StrongNode startSpareNode() {
        StrongNode node = startNode();
        await("the new node has the ring", () -> node.process().ring() != null);
        run(Duration.ofSeconds(2));
        return node;
    }

    /** Begins to move all partitions of a member to a new node. */
    public void replace(StrongNode proposer, StrongNode leaving, StrongNode joining) {
        commit(
                proposer,
                PlanRequest.of(new Edit.Replace(leaving.index(), RingChangeFixture.asJoiningNode(joining.process()))));
    }

    public void commit(StrongNode proposer, PlanRequest plan) {
        RingChangeFixture.commit(cluster, proposer.process(), plan);
    }

    public boolean isMoving(StrongNode node) {
        return !node.ring().target(partition).isEmpty();
    }

    /** Runs until these nodes have the first one's ring, in which no partition moves. */
    public void awaitMoved(StrongNode... observers) {
        RingChangeFixture.awaitBalanced(
                cluster, Stream.of(observers).map(StrongNode::process).toList());
        run(Duration.ofMillis(10));
    }

    /** Runs {@code gramme cluster recover}. */
    public void recover(StrongNode proposer, StrongNode... lostNodes) {
        List<String> names = Stream.of(lostNodes).map(node -> node.spec.name).toList();
        List<PlanResult> results = new ArrayList<>();
        Node node = proposer.process().node;
        node.control().execute(() -> node.rebalancer().plans().recover(names, Deadline.NONE, results::add));
        await("the recovery ends", () -> !results.isEmpty());
        assertThat(results.get(0)).isNotInstanceOf(PlanResult.Refused.class);
    }

    // Time

    public void run(Duration duration) {
        cluster.run(duration);
        assertNoFatalFault();
    }

    public void await(String description, BooleanSupplier condition) {
        boolean reached = cluster.loop.runUntil(WAIT_LIMIT, Duration.ofMillis(1), condition);
        assertNoFatalFault();
        assertThat(reached).as(description).isTrue();
    }

    public void awaitVoting(StrongNode... owners) {
        await(
                "the owners vote",
                () -> Stream.of(owners)
                        .allMatch(node -> RingChangeFixture.isServing(node.process()) && node.isVoting()));
    }

    public void awaitPurged(StrongNode... owners) {
        await("the key is purged", () -> Stream.of(owners).allMatch(node -> node.storedRecord() == null));
    }

    public void stepClocks(Duration step) {
        cluster.alive().forEach(process -> process.clock.stepWall(step.toMillis()));
    }

    /** The alarms of all running nodes about strong keys that may have lost writes. */
    public List<String> lossAlarms() {
        return cluster.alive().stream()
                .flatMap(process -> process.alarms().stream())
                .filter(text -> text.contains("strong keys of partitions"))
                .toList();
    }

    private void assertNoFatalFault() {
        assertThat(cluster.processes).flatMap(process -> process.fatalFaults).isEmpty();
    }
}
