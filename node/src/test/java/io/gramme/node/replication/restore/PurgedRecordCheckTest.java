package io.gramme.node.replication.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.background.Background;
import io.gramme.node.base.metrics.BackgroundMetrics.Task;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckReply;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckRequest;
import io.gramme.node.cluster.transport.PurgeMessage.PurgeCheckResult;
import io.gramme.node.replication.coordinator.TestCluster;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.purge.PurgeHorizon;
import io.gramme.node.replication.purge.PurgePeers;
import io.gramme.node.replication.purge.PurgeSettings;
import io.gramme.node.replication.purge.ShardPurge;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.storage.ChangeCause;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.RecordStore;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PurgedRecordCheckTest {
    private static final Key KEY = Key.of("b", "restored");

    private final TestCluster cluster = new TestCluster(3);
    private final TestNode node = cluster.node(0);
    private final int partition = cluster.ring().partition(KEY);
    private final List<Runnable> pendingGrants = new ArrayList<>();
    private final List<Boolean> results = new ArrayList<>();
    private Consumer<Boolean> onEnd = results::add;
    private boolean stopped;

    @Test
    void readsNothingOnceTheNodeStops() {
        stopped = true;
        PurgedRecordCheck.start(ports(), new ClosedSubject(), partition, results::add);
        assertThat(results).isEmpty();
    }

    @Test
    void abandonsACheckThatWaitsForTheBudgetWhenTheNodeStops() {
        KeyRecord record = new KeyRecord(CausalContext.EMPTY, List.of(), SiblingsMode.KEEP, List.of());
        node.records.receive(Storage.WriteKind.RELIEF, ChangeCause.REPAIR, KEY, record, durability -> {});
        PurgedRecordCheck.start(ports(), new LiveSubject(node.records), partition, results::add);
        assertThat(pendingGrants).hasSize(1);
        stopped = true;
        pendingGrants.forEach(Runnable::run);
        cluster.loop.runFor(Duration.ofSeconds(10));
        assertThat(results).isEmpty();
    }

    @Test
    void completesIfTheNodeKeepsRunning() {
        PurgedRecordCheck.start(ports(), new LiveSubject(node.records), partition, results::add);
        assertThat(results).containsExactly(true);
    }

    @Test
    void quarantinesARecordThatTheOtherOwnersMayHavePurged() {
        node.put(KEY, "restored", null);
        startWithOwnersBehindHorizon();

        runToCompletion();

        assertThat(node.localRecord(KEY)).isNull();
    }

    @Test
    void keepsAWriteThatReplacedTheRecordWhileTheOwnersWereQueried() {
        node.put(KEY, "restored", null);
        startWithOwnersBehindHorizon();
        node.put(
                KEY,
                "acknowledged",
                Objects.requireNonNull(node.localRecord(KEY)).context());

        runToCompletion();

        assertThat(node.localRecord(KEY)).isNotNull();
    }

    @Test
    void failsIfARecordIsTemporarilyUnreadable() {
        node.put(KEY, "restored", null);
        node.storage.failReads(KeySpace.LIVE, KEY, new Storage.Unreadable("too many open files"));
        startWithOwnersBehindHorizon();

        pendingGrants.remove(0).run();
        cluster.runFor(100);

        assertThat(results).containsExactly(false);
    }

    @Test
    void endsOnlyOnceItsRemovalsAreDurable() {
        node.put(KEY, "restored", null);
        List<Boolean> durable = new ArrayList<>();
        onEnd = onEnd.andThen(
                done -> durable.add(node.storage.checkDurability(KeySpace.LIVE, KEY, durability -> {}) != null));
        startWithOwnersBehindHorizon();

        runToCompletion();

        assertThat(durable).containsExactly(true);
    }

    private void startWithOwnersBehindHorizon() {
        for (int other = 1; other < 3; other++) {
            cluster.node(other)
                    .transport
                    .handle(
                            PurgeCheckRequest.class,
                            (request, responder) ->
                                    responder.reply(new PurgeCheckReply(List.of(PurgeCheckResult.BEHIND_HORIZON))));
        }
        ShardPurge purge = new ShardPurge(
                new ShardPurge.Ports(
                        node.clock,
                        node.timers,
                        node.transport,
                        node,
                        background(),
                        PurgeHorizon.NONE,
                        PurgeMetrics.NONE),
                new ShardPurge.Settings(
                        PurgeSettings.withDelay(60_000), cluster.ring().shape().partitions(), 60_000));
        purge.open(
                new ShardPurge.Store(node.records, node.merkleStorage, () -> {}, (key, stored) -> false),
                unsettled -> false,
                new int[0]);
        PurgedRecordCheck.start(
                ports(purge.peers()), new KeySpaceRecords(node.records, KeySpace.LIVE), partition, onEnd);
    }

    private void runToCompletion() {
        pendingGrants.remove(0).run();
        cluster.runFor(100);
        assertThat(results).containsExactly(true);
    }

    private Background background() {
        return new Background() {
            @Override
            public boolean request(Task task, long bytes, Runnable onGranted) {
                assertThat(task).as("a task that continues during overload").isEqualTo(Task.REPAIR);
                return pendingGrants.add(onGranted);
            }

            @Override
            public void charge(Task task, long bytes) {}
        };
    }

    private PurgedRecordCheck.Ports ports() {
        return ports(new PurgePeers(node.transport, node));
    }

    private PurgedRecordCheck.Ports ports(PurgePeers peers) {
        return new PurgedRecordCheck.Ports(
                peers,
                node,
                background(),
                (recordPartition, records, onDurable) -> onDurable.run(),
                PurgeMetrics.NONE,
                ring -> List.of(1, 2),
                () -> stopped);
    }

    /** A store that is closed already. */
    private static final class ClosedSubject implements PurgedRecordCheck.Subject {
        @Override
        public KeySpace space() {
            return KeySpace.LIVE;
        }

        @Override
        public Storage storage() {
            throw new AssertionError("the store is closed");
        }

        @Override
        public @Nullable KeyRecord record(Key key) {
            throw new AssertionError("the store is closed");
        }

        @Override
        public boolean remove(int partition, Key key) {
            throw new AssertionError("the store is closed");
        }
    }

    private record LiveSubject(RecordStore records) implements PurgedRecordCheck.Subject {
        @Override
        public KeySpace space() {
            return KeySpace.LIVE;
        }

        @Override
        public Storage storage() {
            return records.storage();
        }

        @Override
        public @Nullable KeyRecord record(Key key) {
            return null;
        }

        @Override
        public boolean remove(int partition, Key key) {
            return false;
        }
    }
}
