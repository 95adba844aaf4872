package io.gramme.node.replication.find;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.base.runtime.SerialExecutor;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.node.cluster.transport.FindMessage.ScanTerms;
import io.gramme.node.cluster.transport.Transport.Responder;
import io.gramme.node.replication.coordinator.service.ShardCoordinator;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.storage.engine.IndexGroups;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The owner's side of a find, for peers and for this node's coordinator. It merges the pages of all of the node's
 * shards, so a find sends one request to a node however many groups it needs there. Confined to its shard's event loop.
 */
final class TermScanner {
    private final int homeShard;
    private final List<SerialExecutor> loops;
    private final List<ShardCoordinator> shards;
    private final List<Integer> shardNumbers;

    TermScanner(int homeShard, List<SerialExecutor> loops, List<ShardCoordinator> shards) {
        this.homeShard = homeShard;
        this.loops = loops;
        this.shards = shards;
        this.shardNumbers = IntStream.range(0, shards.size()).boxed().toList();
    }

    /** Starts serving peers. */
    void listen() {
        shards.get(homeShard).shard().ports.transport().handle(ScanTerms.class, this::onScan);
    }

    private void onScan(ScanTerms scan, Responder responder) {
        ShardCoordinator home = shards.get(homeShard);
        Ring ring = home.shard().ports.views().current().ring();
        int partition = ring == null ? 0 : lastChanged(ring, scan.partitions());
        home.replicas().runIfAdmitted(partition, scan.replicaSetVersion(), responder, () -> {
            if (!home.shard().refuseIfDiskIsBehind(responder)) {
                scan(scan, page -> responder.reply(new ScanReply(page.encode())));
            }
        });
    }

    /** The partition whose replica set changed last. A ring that is new enough for it suits all the others. */
    static int lastChanged(Ring ring, BitSet partitions) {
        int last = 0;
        long lastChange = Long.MIN_VALUE;
        int count = ring.shape().partitions().count();
        for (int p = partitions.nextSetBit(0); p >= 0 && p < count; p = partitions.nextSetBit(p + 1)) {
            if (ring.changedAt(p) > lastChange) {
                last = p;
                lastChange = ring.changedAt(p);
            }
        }
        return last;
    }

    /** The callback may run within the call, and never runs after a shutdown. */
    void scan(ScanTerms scan, Consumer<TermPage> onPage) {
        ScatterGather.<Integer, TermPage>queryEach(
                shardNumbers,
                (shard, onShardPage) -> {
                    if (shard == homeShard) {
                        scanShard(shard, scan, onShardPage);
                    } else {
                        Consumer<TermPage> onHomeLoop =
                                page -> loops.get(homeShard).execute(() -> onShardPage.accept(page));
                        loops.get(shard).execute(() -> scanShard(shard, scan, onHomeLoop));
                    }
                },
                pages -> onPage.accept(TermPage.merge(GroupScan.rangeOf(scan), pages, scan.limit())));
    }

    /** Runs on that shard's loop. Each group is a read of its own, so that their uncached pages load concurrently. */
    private void scanShard(int number, ScanTerms scan, Consumer<TermPage> onPage) {
        Shard shard = shards.get(number).shard();
        List<Integer> groups = new ArrayList<>();
        for (int group = 0; group < IndexGroups.COUNT && !shard.prefetcher().isFull(); group++) {
            if (IndexGroups.shardOf(group, shards.size()) == number) {
                groups.add(group);
            }
        }
        ScatterGather.<Integer, TermPage>queryEach(
                groups,
                (group, onGroupPage) ->
                        shard.prefetcher().read(() -> new GroupScan(shard, scan, group).run(), onGroupPage),
                pages -> onPage.accept(TermPage.merge(GroupScan.rangeOf(scan), pages, scan.limit())));
    }
}
