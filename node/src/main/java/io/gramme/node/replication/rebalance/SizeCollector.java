package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.BudgetState;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.topology.SizeEstimates;
import io.gramme.ring.Ring;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects partition sizes and the members' free disk space, to estimate a plan's cost. Confined to the control loop.
 */
final class SizeCollector {
    private final RebalancePorts ports;
    private final LocalShards localShards;
    private final MemberPoll poll;
    private final Supplier<BudgetState> budget;

    SizeCollector(RebalancePorts ports, LocalShards localShards, MemberPoll poll, Supplier<BudgetState> budget) {
        this.ports = ports;
        this.localShards = localShards;
        this.poll = poll;
        this.budget = budget;
    }

    /**
     * Measures this node's partitions and queries every live member's free space, in all regions. {@code onSizes} runs
     * on this event loop.
     */
    void collect(Consumer<SizeEstimates> onSizes) {
        localShards.estimateSizes(bytes -> localShards.countKeys(keys -> {
            long storedBytes =
                    bytes.values().stream().mapToLong(Long::longValue).sum();
            TransferRate.Stored stored = new TransferRate.Stored(ports.loops().size(), bytes.size(), keys, storedBytes);
            long rate = TransferRate.predictBytesPerSecond(budget.get(), stored);
            pollFreeBytes(freeBytes -> onSizes.accept(new SizeEstimates(bytes, freeBytes, rate)));
        }));
    }

    private void pollFreeBytes(Consumer<Map<Integer, Long>> onFreeBytes) {
        ports.freeBytes().accept(localBytes -> pollFreeBytes(localBytes, onFreeBytes));
    }

    private void pollFreeBytes(long localBytes, Consumer<Map<Integer, Long>> onFreeBytes) {
        ClusterView view = ports.publisher().current();
        Map<Integer, Long> freeBytes = new TreeMap<>();
        freeBytes.put(view.selfIndex(), localBytes);
        Ring ring = view.ring();
        if (ring == null) {
            onFreeBytes.accept(freeBytes);
            return;
        }
        Set<Integer> others =
                new TreeSet<>(poll.liveMembers(view, ring.members().all()));
        others.remove(view.selfIndex());
        ScatterGather.<Integer, Boolean>queryEach(
                others,
                (node, done) -> poll.pollPeer(ring, node, state -> {
                    if (state != null) {
                        freeBytes.put(node, state.freeBytes());
                    }
                    done.accept(state != null);
                }),
                results -> onFreeBytes.accept(freeBytes));
    }
}
