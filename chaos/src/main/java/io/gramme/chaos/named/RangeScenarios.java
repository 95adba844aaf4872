package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.Replicas;
import io.gramme.chaos.oracle.WalkQuery;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.requests.Phases;
import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaRead;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** Scenarios in which a range query or a list meets owners that disagree. */
final class RangeScenarios {
    /** Enough to postpone hints and anti-entropy beyond the end of a scenario. */
    private static final long OVERDRAFT_BYTES = 1L << 42;

    private RangeScenarios() {}

    /** One owner has missed a delete. The other sends no name for its tombstone. */
    static void aDeletedItemStaysDeleted(ScenarioFixture stage) {
        CausalContext deleted = put(stage, "a");
        put(stage, "b");
        stopRepair(stage);
        isolate(stage, stage.owner(0));
        stage.delete(stage.owner(1)).to(item(stage, "a")).context(deleted).must();
        isolate(stage, stage.owner(2));
        stage.check(hasValue(stage, stage.owner(0), item(stage, "a")), "the stale owner was repaired too early");
        expect(stage, 10, "b");
    }

    /**
     * With a limit of 2, one owner sends a and b, whose deletes it has missed. The other sends c and d, and has missed
     * the write of bb.
     */
    static void aRoundEndsAtTheShortestReach(ScenarioFixture stage) {
        CausalContext first = put(stage, "a");
        CausalContext second = put(stage, "b");
        put(stage, "c");
        put(stage, "d");
        stopRepair(stage);
        isolate(stage, stage.owner(0));
        stage.delete(stage.owner(1)).to(item(stage, "a")).context(first).must();
        stage.delete(stage.owner(1)).to(item(stage, "b")).context(second).must();
        isolate(stage, stage.owner(1));
        stage.put(stage.owner(0), "bb").to(item(stage, "bb")).must();
        isolate(stage, stage.owner(2));
        stage.check(
                hasValue(stage, stage.owner(0), item(stage, "a"))
                        && !hasValue(stage, stage.owner(1), item(stage, "bb")),
                "the stale owners were repaired too early");
        expect(stage, 2, "bb", "c");
    }

    /** See {@link #readAfterLosingAnOwner}. */
    static void aHintIsNoVoteInARange(ScenarioFixture stage) {
        readAfterLosingAnOwner(stage, item(stage, "a"), new WalkQuery.OfCollection(stage.key(), false), 0);
    }

    /** The same for a list that walks by hash, starting at the key. */
    static void aHintIsNoVoteInAList(ScenarioFixture stage) {
        WalkQuery list = new WalkQuery.OfBucket(new String(stage.key().bucket(), StandardCharsets.UTF_8), "", false);
        readAfterLosingAnOwner(stage, stage.key(), list, stage.key().hash());
    }

    /**
     * Two owners have acknowledged a delete. The third still has the value, and so does a fallback's hint. The scan
     * finds the difference, but the only reachable owner with the tombstone stalls before the key is read. The stale
     * owner and the hint must not form a quorum that brings the value back.
     */
    private static void readAfterLosingAnOwner(ScenarioFixture stage, Key key, WalkQuery query, long fromHash) {
        stopRepair(stage);
        isolate(stage, stage.owner(2));
        CausalContext written =
                stage.put(stage.owner(0), "old").to(key).w(3).must().context();
        isolate(stage, stage.owner(1), stage.owner(2));
        stage.delete(stage.owner(1)).to(key).context(written).pw(2).must();
        isolate(stage, stage.owner(2));
        stage.check(hasValue(stage, stage.owner(0), key), "the stale owner was repaired too early");
        SimNode<RunningNode> current = stage.machine(stage.owner(1));
        stage.cluster().tap((machine, message) -> {
            if (message instanceof ReplicaRead) {
                stage.cluster().simulation().loop().schedule(0, "scenario", current::pause);
            }
        });
        ListResult result = page(stage, query, ListPosition.atHash(fromHash), 10);
        stage.check(
                !(result instanceof ListResult.Page page) || (page.keys().isEmpty() && page.unread() > 0),
                "expected a failure or an omission, but got %s",
                result);
    }

    private static Key item(ScenarioFixture stage, String sort) {
        return stage.key().item(sort);
    }

    private static CausalContext put(ScenarioFixture stage, String sort) {
        return stage.put(stage.owner(0), sort).to(item(stage, sort)).w(3).must().context();
    }

    private static void stopRepair(ScenarioFixture stage) {
        stage.cluster().running().forEach(node -> node.inspection().budget().compacted(OVERDRAFT_BYTES));
    }

    /** Reconnects all machines, and then cuts off the given ones. */
    private static void isolate(ScenarioFixture stage, Integer... machines) {
        stage.reconnect();
        int count = stage.cluster().machines().size();
        stage.eventually(
                "all nodes consider each other alive",
                Duration.ofMinutes(2),
                () -> IntStream.range(0, count * count)
                        .allMatch(pair -> stage.considersAlive(pair / count, pair % count)));
        stage.run(10);
        stage.cutOffForLong(machines);
    }

    private static boolean hasValue(ScenarioFixture stage, int machine, Key key) {
        KeyRecord record = Replicas.liveRecord(stage.cluster().node(machine), key);
        return record != null && !record.holdsOnlyTombstones();
    }

    /** Checks the first page of the collection. */
    private static void expect(ScenarioFixture stage, int limit, String... sortKeys) {
        ListResult result = page(stage, new WalkQuery.OfCollection(stage.key(), false), ListPosition.START, limit);
        List<Key> expected =
                Arrays.stream(sortKeys).map(sort -> item(stage, sort)).toList();
        Object found = result instanceof ListResult.Page page
                ? page.keys().stream().map(ListResult.Listed::key).toList()
                : result;
        stage.check(expected.equals(found), "the range returned %s, not %s", found, expected);
    }

    private static ListResult page(ScenarioFixture stage, WalkQuery query, ListPosition from, int limit) {
        ListRequest request = new ListRequest(
                query.selection(),
                from,
                limit,
                ListRequest.Detail.NAMES,
                null,
                Cluster.BUDGET_MILLIS,
                "range",
                new Phases());
        return stage.cluster().await(stage.cluster().node(stage.owner(0)).list(request, result -> {}));
    }
}
