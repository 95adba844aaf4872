package io.gramme.chaos.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.Call;
import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.oracle.TermQuery;
import io.gramme.chaos.sim.SimNode;
import io.gramme.chaos.sim.Simulation;
import io.gramme.chaos.sim.Trace;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.indexes.ShardIndexes;
import io.gramme.node.cluster.topology.PlanEdit;
import io.gramme.node.cluster.topology.PlanResult;
import io.gramme.node.cluster.topology.PlanService;
import io.gramme.node.cluster.transport.AdminMessage;
import io.gramme.node.replication.coordinator.FindResult;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.replication.find.FindRequest;
import io.gramme.node.replication.find.IndexStatus;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.DocumentRenderer;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.node.store.terms.Match;
import io.gramme.node.store.terms.Scalar;
import io.gramme.ring.Key;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A simulated cluster with one secondary index, and a client of its bucket. */
final class FindFixture {
    static final String BUCKET = "b";

    private static final BootstrappedDisks DISKS = new BootstrappedDisks();

    /** Enough to postpone hints, anti-entropy and builds beyond the end of a test. */
    private static final long OVERDRAFT_BYTES = 1L << 42;

    final Cluster cluster;
    IndexSpec index;

    /** The machine that the client uses, and the options of its requests. */
    int machine;

    Integer r;
    Integer w;
    int budgetMillis = Cluster.BUDGET_MILLIS;
    long ttlMillis;

    FindFixture() throws IOException {
        this(ClusterShape.of(3).withShards(2));
    }

    FindFixture(ClusterShape shape) throws IOException {
        cluster = Cluster.serving(new Simulation(1, Trace.hashOnly()), shape, DISKS);
    }

    static Key key(Object name) {
        return Key.of(BUCKET, name.toString());
    }

    /** The rows that {@link #putNumbers} gives, as {@link #rows} shows them. */
    static List<String> numberRows(int from, int to) {
        return IntStream.range(from, to).mapToObj(n -> "k" + n + "=" + n).toList();
    }

    RunningNode node() {
        return cluster.node(machine);
    }

    void await(String description, BooleanSupplier condition) {
        assertThat(cluster.runUntil(Duration.ofMinutes(2), condition))
                .as(description)
                .isTrue();
    }

    <T> T execute(Consumer<Consumer<T>> command) {
        List<T> results = new ArrayList<>();
        node().loops().get(0).execute(() -> command.accept(results::add));
        await("the command has ended", () -> !results.isEmpty());
        return results.get(0);
    }

    void define(String... fields) {
        index = new IndexSpec(key("any").bucket(), List.of(fields));
        ShardIndexes.EditResult result = execute(onResult ->
                node().node().indexes(0).create("i" + Math.abs(index.id()), index, List.of(), Deadline.NONE, onResult));
        assertThat(result).isInstanceOf(ShardIndexes.Saved.class);
    }

    void build(String... fields) {
        define(fields);
        for (int polls = 0; !status().pendingNodes().isEmpty(); polls++) {
            assertThat(polls).as("polls of the status").isLessThan(200);
            cluster.run(Duration.ofMillis(100));
        }
    }

    IndexStatus status() {
        return cluster.await(node().indexStatus(index)).orElseThrow();
    }

    /** The bucket's R is 1, so that an isolated owner accepts patches. The client goes on reading two owners. */
    void makeMergeBucket() {
        BucketSettings merge =
                new BucketSettings(1, null, null, null, null, BucketSettings.Siblings.MERGE, null, null, null);
        node().node()
                .control()
                .execute(() -> node().node()
                        .bucketEditor(0)
                        .change(key("any").bucket(), before -> merge, Deadline.NONE, edited -> {}));
        r = 2;
        cluster.run(Duration.ofSeconds(1));
    }

    /** Gives each key {@code kN} the field {@code n} with the value N. */
    void putNumbers(int from, int to) {
        IntStream.range(from, to).forEach(n -> put(key("k" + n), "{\"n\":" + n + "}"));
    }

    /** Replaces all siblings. */
    void put(Key key, String json) {
        write(key, mutation(json), get(key).context());
    }

    /** Adds a sibling regardless of the limits of an index, as concurrent coordinators can. */
    void putSibling(Key key, String json) {
        write(key, mutation(json), null, WriteRequest.Mode.OVERSIZE);
    }

    private Mutation mutation(String json) {
        Content content = Content.value(ValueBytes.of(json), "text/plain", node().wallMillis());
        return Mutation.of(content.expiringAt(expiryMillis()), false);
    }

    private long expiryMillis() {
        return ttlMillis == 0 ? 0 : node().wallMillis() + ttlMillis;
    }

    void delete(Key key) {
        write(key, Mutation.of(Content.deletion(node().wallMillis()), false), get(key).context());
    }

    void patch(Key key, String operations) throws InvalidPatchException {
        ValueBytes body = ValueBytes.of(operations);
        write(key, Mutation.Patch.of(Patch.Format.OPERATIONS, body, node().wallMillis(), expiryMillis(), false), null);
    }

    private void write(Key key, Mutation mutation, CausalContext context) {
        write(key, mutation, context, WriteRequest.Mode.ORDINARY);
    }

    private void write(Key key, Mutation mutation, CausalContext context, WriteRequest.Mode mode) {
        WriteRequest.Options options =
                new WriteRequest.Options(w, null, Preconditions.NONE, false, null).withMode(mode);
        WriteRequest request = new WriteRequest(
                key,
                mutation,
                context == null || context.isEmpty() ? null : context,
                null,
                options,
                "write",
                Deadline.after(budgetMillis));
        assertThat(cluster.await(node().write(request, result -> {}))).isInstanceOf(WriteResult.Written.class);
    }

    LiveView get(Key key) {
        ReadRequest request = new ReadRequest(key, r, null, Deadline.after(budgetMillis), false, null, "read");
        ReadResult result = cluster.await(node().read(request, unused -> {}));
        assertThat(result).isNotInstanceOf(RequestFailure.class);
        return result instanceof ReadResult.Found found ? found.view() : new LiveView(List.of(), CausalContext.EMPTY);
    }

    /** The document that one owner's own record shows. */
    String documentOn(int owner, Key key) {
        RunningNode node = cluster.node(owner);
        return text(DocumentRenderer.view(ReplicaInspector.liveRecord(node, key), node.wallMillis()));
    }

    static String text(LiveView view) {
        return view.siblings().stream()
                .map(sibling -> new String(sibling.content().value().toByteArray(), StandardCharsets.UTF_8))
                .collect(Collectors.joining(" "));
    }

    Match all(boolean reverse) {
        return new TermQuery(index, reverse).match();
    }

    Match equalTo(String... json) {
        return new TermQuery(index, List.of(json), null, null, null, false).match();
    }

    Call<FindResult> send(Match match, byte[] position, int limit) {
        return node().find(new FindRequest(match, position, limit, true, r, budgetMillis, "find", ""), result -> {});
    }

    FindResult.Page page(Match match, byte[] position, int limit) {
        return pageOf(send(match, position, limit));
    }

    FindResult.Page pageOf(Call<FindResult> call) {
        FindResult result = cluster.await(call);
        assertThat(result).isInstanceOf(FindResult.Page.class);
        return (FindResult.Page) result;
    }

    RequestFailure failure() {
        FindResult result = cluster.await(send(all(false), null, 100));
        assertThat(result).isInstanceOf(RequestFailure.class);
        return (RequestFailure) result;
    }

    /** Shows each row as its name, or its sort key, and its term. */
    static List<String> rows(FindResult.Page page) {
        return page.rows().stream()
                .map(row -> {
                    Key key = row.listed().key();
                    return new String(key.isItem() ? key.sort() : key.name(), StandardCharsets.UTF_8) + "="
                            + row.term().stream().map(Scalar::text).collect(Collectors.joining(","));
                })
                .toList();
    }

    List<String> walk(Match match, int limit) {
        return walkFrom(page(match, null, limit), match, limit);
    }

    /** Returns the rows of a page and all later ones. */
    List<String> walkFrom(FindResult.Page first, Match match, int limit) {
        FindResult.Page page = first;
        List<String> rows = new ArrayList<>(rows(page));
        for (int pages = 0; page.next() != null; pages++) {
            assertThat(pages).as("pages").isLessThan(1_000);
            page = page(match, page.next(), limit);
            rows.addAll(rows(page));
        }
        return rows;
    }

    /** Requests a first page, and lets another node's client write between the first scan and its reads. */
    FindResult.Page pageWithWritesAfterScan(Match match, int limit, Runnable writes) {
        Call<FindResult> call = sendAndPauseAfterScan(match, limit, machine);
        int coordinator = machine;
        machine = (machine + 1) % 3;
        writes.run();
        machine = coordinator;
        cluster.machine(coordinator).resume();
        return pageOf(call);
    }

    /** Requests a first page, and pauses machines once a peer has responded to its scan. */
    Call<FindResult> sendAndPauseAfterScan(Match match, int limit, int... machines) {
        List<AdminMessage.ScanReply> replies = sent(AdminMessage.ScanReply.class);
        Call<FindResult> call = send(match, null, limit);
        assertThat(cluster.simulation()
                        .loop()
                        .runUntil(Duration.ofSeconds(1), Duration.ofNanos(1_000), () -> !replies.isEmpty()))
                .isTrue();
        Arrays.stream(machines).forEach(paused -> cluster.machine(paused).pause());
        return call;
    }

    /** Returns a list that collects the messages of one type, until the next call. */
    <T> List<T> sent(Class<T> type) {
        List<T> messages = new ArrayList<>();
        cluster.tapMessages((sender, message) ->
                Stream.of(message).filter(type::isInstance).map(type::cast).forEach(messages::add));
        return messages;
    }

    void stopBackgroundWork(int... machines) {
        Arrays.stream(machines)
                .forEach(stopped -> cluster.node(stopped)
                        .inspector()
                        .budget()
                        .forLoop(Runnable::run)
                        .charge(Task.REPAIR, OVERDRAFT_BYTES));
    }

    /** Reconnects all machines, and then cuts off the given ones until their connections are closed. */
    void isolate(int... machines) {
        cluster.simulation().network().heal();
        cluster.run(Duration.ofSeconds(40));
        if (machines.length > 0) {
            List<String> side = Arrays.stream(machines)
                    .mapToObj(cut -> cluster.machine(cut).name())
                    .toList();
            List<String> others = cluster.machines().stream()
                    .map(SimNode::name)
                    .filter(name -> !side.contains(name))
                    .toList();
            cluster.simulation().network().partition(side, others);
            cluster.run(Duration.ofSeconds(30));
        }
    }

    void commit(PlanEdit edit) {
        PlanService plans = node().node().rebalancer().plans();
        PlanResult staged = execute(onResult -> plans.stage(edit, Deadline.NONE, onResult));
        assertThat(staged).isInstanceOf(PlanResult.Staged.class);
        PlanResult committed = execute(
                onResult -> plans.commit(((PlanResult.Staged) staged).plan().etag(), true, Deadline.NONE, onResult));
        assertThat(committed).isInstanceOf(PlanResult.Decided.class);
    }
}
