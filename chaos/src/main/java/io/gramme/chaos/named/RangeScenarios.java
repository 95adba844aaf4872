package io.gramme.chaos.named;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.ReplicaInspector;
import io.gramme.chaos.sim.SimNode;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.requests.RequestTimeline;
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
    static void deletedItemStaysDeleted(ScenarioFixture fixture) {
        CausalContext deleted = put(fixture, "a");
        put(fixture, "b");
        stopRepair(fixture);
        isolate(fixture, fixture.owner(0));
        fixture.delete(fixture.owner(1))
                .forKey(item(fixture, "a"))
                .context(deleted)
                .mustSucceed();
        isolate(fixture, fixture.owner(2));
        fixture.check(
                hasValue(fixture, fixture.owner(0), item(fixture, "a")), "the stale owner was repaired too early");
        expectFirstPage(fixture, 10, "b");
    }

    /**
     * With a limit of 2, one owner sends a and b, whose deletes it has missed. The other sends c and d, and has missed
     * the write of bb.
     */
    static void roundEndsAtSmallestLastKey(ScenarioFixture fixture) {
        CausalContext first = put(fixture, "a");
        CausalContext second = put(fixture, "b");
        put(fixture, "c");
        put(fixture, "d");
        stopRepair(fixture);
        isolate(fixture, fixture.owner(0));
        fixture.delete(fixture.owner(1))
                .forKey(item(fixture, "a"))
                .context(first)
                .mustSucceed();
        fixture.delete(fixture.owner(1))
                .forKey(item(fixture, "b"))
                .context(second)
                .mustSucceed();
        isolate(fixture, fixture.owner(1));
        fixture.put(fixture.owner(0), "bb").forKey(item(fixture, "bb")).mustSucceed();
        isolate(fixture, fixture.owner(2));
        fixture.check(
                hasValue(fixture, fixture.owner(0), item(fixture, "a"))
                        && !hasValue(fixture, fixture.owner(1), item(fixture, "bb")),
                "the stale owners were repaired too early");
        expectFirstPage(fixture, 2, "bb", "c");
    }

    /** See {@link #readAfterLosingAnOwner}. */
    static void rangeQueryIgnoresHints(ScenarioFixture fixture) {
        readAfterLosingAnOwner(fixture, item(fixture, "a"), new PagedQuery.OfCollection(fixture.key(), false), 0);
    }

    /** The same for a list that scans by hash, starting at the key. */
    static void listIgnoresHints(ScenarioFixture fixture) {
        PagedQuery list =
                new PagedQuery.OfBucket(new String(fixture.key().bucket(), StandardCharsets.UTF_8), "", false);
        readAfterLosingAnOwner(fixture, fixture.key(), list, fixture.key().hash());
    }

    /**
     * Two owners have acknowledged a delete. The third still has the value, and so does a fallback's hint. The scan
     * finds the difference, but the only reachable owner with the tombstone stalls before the key is read. The stale
     * owner and the hint must not form a quorum that brings the value back.
     */
    private static void readAfterLosingAnOwner(ScenarioFixture fixture, Key key, PagedQuery query, long fromHash) {
        stopRepair(fixture);
        isolate(fixture, fixture.owner(2));
        CausalContext written = fixture.put(fixture.owner(0), "old")
                .forKey(key)
                .w(3)
                .mustSucceed()
                .context();
        isolate(fixture, fixture.owner(1), fixture.owner(2));
        fixture.delete(fixture.owner(1)).forKey(key).context(written).pw(2).mustSucceed();
        isolate(fixture, fixture.owner(2));
        fixture.check(hasValue(fixture, fixture.owner(0), key), "the stale owner was repaired too early");
        SimNode<RunningNode> upToDateOwner = fixture.machine(fixture.owner(1));
        fixture.cluster().tapMessages((machine, message) -> {
            if (message instanceof ReplicaRead) {
                fixture.cluster().simulation().loop().schedule(0, "scenario", upToDateOwner::pause);
            }
        });
        ListResult result = readPage(fixture, query, ListPosition.atHash(fromHash), 10);
        fixture.check(
                !(result instanceof ListResult.Page page) || (page.keys().isEmpty() && page.omissions() > 0),
                "expected a failure or an omission, but got %s",
                result);
    }

    private static Key item(ScenarioFixture fixture, String sortKey) {
        return fixture.key().item(sortKey);
    }

    private static CausalContext put(ScenarioFixture fixture, String sortKey) {
        return fixture.put(fixture.owner(0), sortKey)
                .forKey(item(fixture, sortKey))
                .w(3)
                .mustSucceed()
                .context();
    }

    private static void stopRepair(ScenarioFixture fixture) {
        fixture.cluster()
                .running()
                .forEach(
                        node -> node.inspector().budget().forLoop(Runnable::run).charge(Task.REPAIR, OVERDRAFT_BYTES));
    }

    /** Reconnects all machines, and then cuts off the given ones. */
    private static void isolate(ScenarioFixture fixture, Integer... machines) {
        fixture.reconnect();
        int count = fixture.cluster().machines().size();
        fixture.eventually(
                "all nodes consider each other alive",
                Duration.ofMinutes(2),
                () -> IntStream.range(0, count * count)
                        .allMatch(pair -> fixture.considersAlive(pair / count, pair % count)));
        fixture.runSeconds(10);
        fixture.cutOffUntilDead(machines);
    }

    private static boolean hasValue(ScenarioFixture fixture, int machine, Key key) {
        KeyRecord record = ReplicaInspector.liveRecord(fixture.cluster().node(machine), key);
        return record != null && !record.hasOnlyTombstones();
    }

    /** Checks the first page of the collection. */
    private static void expectFirstPage(ScenarioFixture fixture, int limit, String... sortKeys) {
        ListResult result =
                readPage(fixture, new PagedQuery.OfCollection(fixture.key(), false), ListPosition.START, limit);
        List<Key> expected =
                Arrays.stream(sortKeys).map(sortKey -> item(fixture, sortKey)).toList();
        Object found = result instanceof ListResult.Page page
                ? page.keys().stream().map(ListResult.ListedKey::key).toList()
                : result;
        fixture.check(expected.equals(found), "the range returned %s, not %s", found, expected);
    }

    private static ListResult readPage(ScenarioFixture fixture, PagedQuery query, ListPosition from, int limit) {
        ListRequest request = new ListRequest(
                query.selection(),
                from,
                limit,
                ListRequest.Detail.NAMES,
                null,
                Cluster.BUDGET_MILLIS,
                "range",
                new RequestTimeline());
        return fixture.cluster().await(fixture.cluster().node(fixture.owner(0)).list(request, result -> {}));
    }
}
