package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.SimCluster.Spec;
import io.gramme.node.app.Wiretap.Rule;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.transport.AntiEntropyMessage;
import io.gramme.node.cluster.transport.StrongMessage;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.cluster.transport.TransferMessage.Offer;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.strong.ProposerReplies;
import io.gramme.node.store.causality.RequestId;
import io.gramme.ring.FeatureLevel;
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
 * Complete simulated nodes with strong keys enabled, for scripted tests of one key. Its owners are {@link #a}, {@link #b}
 * and {@link #c}, and {@link #wire} controls the requests between them.
 */
final class StrongScene {
    /** Settings with which a tombstone is purged within a few minutes, and its ledger entry a minute later. */
    static final String[] PURGING = {"repair.purgeAfter", "1m", "repair.ledgerKeep", "1m"};

    /** Settings with which a held request outlasts the restore of a node. */
    static final String[] LONG_TIMEOUTS = {"timeouts.request", "2m", "timeouts.replica", "1m"};

    private static final Duration LIMIT = Duration.ofMinutes(5);

    final SimCluster cluster = new SimCluster(40);
    final Wiretap wire = new Wiretap(cluster.loop);
    final List<StrongNode> nodes = new ArrayList<>();
    final Key key;
    final int partition;
    final StrongNode a;
    final StrongNode b;
    final StrongNode c;

    private final List<Integer> seeds;
    private final String[] settings;
    private long ids;

    private StrongScene(int size, String... settings) {
        this.settings = settings.clone();
        this.seeds = IntStream.range(0, size).mapToObj(StrongScene::port).toList();
        IntStream.range(0, size).forEach(i -> startNode());
        RingMoves.untilServing(cluster, cluster.alive());
        Ring ring = nodes.get(0).ring();
        this.key = keys().filter(
                        each -> size == 3 || nonVoters(ring.partition(each)).size() == 2)
                .findFirst()
                .orElseThrow();
        this.partition = ring.partition(key);
        List<StrongNode> owners = new ArrayList<>(owners(partition));
        if (size > 3) {
            List<StrongNode> outer = nonVoters(partition);
            owners.removeAll(outer);
            owners = List.of(outer.get(0), owners.get(0), outer.get(1));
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
    static StrongScene three(String... settings) {
        return new StrongScene(3, settings).enable();
    }

    /** Like {@link #five}, but without strong keys, until {@link #enable}. */
    static StrongScene fiveDisabled() {
        return new StrongScene(5);
    }

    /** Five nodes, which can change the ring without {@code a} and {@code c}. Any owner may be the preferred proposer. */
    static StrongScene five() {
        return new StrongScene(5).enable();
    }

    StrongScene enable() {
        cluster.enableStrongKeys();
        untilVoting(a, b, c);
        run(Duration.ofSeconds(3));
        return this;
    }

    private static int port(int node) {
        return 7072 + 100 * node;
    }

    private StrongNode startNode() {
        Spec spec = new Spec("n" + (nodes.size() + 1), port(nodes.size()), seeds).with("storage.segment", "1MiB");
        spec.maxLevel = FeatureLevel.SUPPORTED;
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
    Key otherKey() {
        return keys().filter(each -> !each.equals(key) && a.ring().partition(each) == partition)
                .findFirst()
                .orElseThrow();
    }

    /** The owners in the order in which they are asked to propose. */
    private List<StrongNode> owners(int of) {
        ReplicaSet owners = nodes.get(0).ring().current(of);
        return IntStream.range(0, owners.size())
                .map(i -> owners.owner((of + i) % owners.size()))
                .mapToObj(index -> nodes.stream()
                        .filter(node -> node.index() == index)
                        .findFirst()
                        .orElseThrow())
                .toList();
    }

    private List<StrongNode> nonVoters(int of) {
        return owners(of).stream()
                .filter(node -> !node.ring().group().nodes().contains(node.index()))
                .toList();
    }

    /** A client's first attempt of a new request. */
    Attempt first(long since) {
        return new Attempt(new RequestId(1, ++ids), since, false);
    }

    static Attempt repeat(Attempt first) {
        return new Attempt(first.id(), first.since(), true);
    }

    // Network

    /** Makes each owner propose its own requests, as it does when the preferred proposer is not ready. */
    Rule proposeLocally() {
        return wire.replyWith(Propose.class, ProposerReplies.notReady());
    }

    /** Runs a step in which an owner neither sends nor receives the protocol's messages, and every owner proposes. */
    <T> T without(StrongNode absent, Supplier<T> step) {
        Rule lost = wire.drop(StrongMessage.class).around(absent);
        Rule local = proposeLocally();
        T result = step.get();
        local.end();
        lost.end();
        return result;
    }

    /** Stops the background work that copies records, apart from transfers to new owners. */
    Rule stopRepair() {
        return wire.drop(AntiEntropyMessage.class, Offer.class);
    }

    /** Replaces the network partition with one between these nodes and all others. */
    void isolate(StrongNode... side) {
        List<StrongNode> inside = List.of(side);
        cluster.net.heal();
        cluster.cut(
                inside.stream().map(node -> node.spec.at).toList(),
                nodes.stream()
                        .filter(node -> !inside.contains(node))
                        .map(node -> node.spec.at)
                        .toList());
    }

    void heal() {
        cluster.net.heal();
    }

    // Ring changes

    /** Starts a node that is not a member yet. */
    StrongNode spare() {
        StrongNode node = startNode();
        until("the new node has the ring", () -> node.process().ring() != null);
        run(Duration.ofSeconds(2));
        return node;
    }

    /** Begins to move all partitions of a member to a new node. */
    void replace(StrongNode by, StrongNode leaving, StrongNode joining) {
        commit(by, PlanRequest.of(new Edit.Replace(leaving.index(), RingMoves.card(joining.process()))));
    }

    void commit(StrongNode by, PlanRequest plan) {
        RingMoves.commit(cluster, by.process(), plan);
    }

    boolean isMoving(StrongNode at) {
        return !at.ring().target(partition).isEmpty();
    }

    /** Runs until these nodes have the first one's ring, in which no partition moves. */
    void untilMoved(StrongNode... at) {
        RingMoves.untilBalanced(cluster, Stream.of(at).map(StrongNode::process).toList());
        run(Duration.ofMillis(10));
    }

    /** Runs {@code gramme cluster recover}. */
    void recover(StrongNode by, StrongNode... lost) {
        List<String> names = Stream.of(lost).map(node -> node.spec.name).toList();
        List<PlanResult> results = new ArrayList<>();
        Node node = by.process().node;
        node.control().execute(() -> node.moves().plans().recover(names, results::add));
        until("the recovery ends", () -> !results.isEmpty());
        assertThat(results.get(0)).isNotInstanceOf(PlanResult.Refused.class);
    }

    // Time

    void run(Duration duration) {
        cluster.run(duration);
        assertNoFatalFault();
    }

    void until(String description, BooleanSupplier condition) {
        boolean reached = cluster.loop.runUntil(LIMIT, Duration.ofMillis(1), condition);
        assertNoFatalFault();
        assertThat(reached).as(description).isTrue();
    }

    void untilVoting(StrongNode... owners) {
        until(
                "the owners vote",
                () -> Stream.of(owners).allMatch(node -> RingMoves.serves(node.process()) && node.votes()));
    }

    void untilPurged(StrongNode... owners) {
        until("the key is purged", () -> Stream.of(owners).allMatch(node -> node.stored() == null));
    }

    void stepClocks(Duration step) {
        cluster.alive().forEach(process -> process.clock.stepWall(step.toMillis()));
    }

    /** The alarms of all running nodes about strong keys that may have lost writes. */
    List<String> lossAlarms() {
        return cluster.alive().stream()
                .flatMap(process -> process.alarms().stream())
                .filter(text -> text.contains("strong keys of partitions"))
                .toList();
    }

    private void assertNoFatalFault() {
        assertThat(cluster.processes).flatMap(process -> process.fatal).isEmpty();
    }
}
