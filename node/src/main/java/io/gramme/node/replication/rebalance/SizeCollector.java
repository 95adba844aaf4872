package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.BudgetState;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.topology.SizeEstimates;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Collects partition sizes and the nodes' free disk space, to estimate a plan's cost. Confined to the control loop.
 */
final class SizeCollector {
    /** The disk space that a typical key needs beyond its record, in the log and in both indexes. */
    private static final int BYTES_PER_KEY = 160;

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
     * Measures this node's partitions and queries the free space of all live members and joining nodes. {@code onSizes} runs
     * on this event loop.
     */
    void collect(List<Member> joining, Consumer<SizeEstimates> onSizes) {
        localShards.estimateSizes(bytes -> localShards.countKeys(keys -> {
            long storedBytes =
                    bytes.values().stream().mapToLong(Long::longValue).sum();
            TransferRate.Stored stored = new TransferRate.Stored(ports.loops().size(), bytes.size(), keys, storedBytes);
            long rate = TransferRate.predictBytesPerSecond(budget.get(), stored);
            double diskFactor = 1 + (double) keys * BYTES_PER_KEY / Math.max(1, storedBytes);
            ports.freeBytes()
                    .accept(localBytes -> pollFreeBytes(
                            joining,
                            localBytes,
                            freeBytes -> onSizes.accept(new SizeEstimates(bytes, freeBytes, rate, diskFactor))));
        }));
    }

    private void pollFreeBytes(List<Member> joining, long localBytes, Consumer<Map<Integer, Long>> onFreeBytes) {
        ClusterView view = ports.publisher().current();
        Map<Integer, Long> freeBytes = new TreeMap<>();
        freeBytes.put(view.selfIndex(), localBytes);
        Ring ring = view.ring();
        if (ring == null) {
            onFreeBytes.accept(freeBytes);
            return;
        }
        Set<Integer> live = poll.liveMembers(view, ring.members().all());
        List<Member> others = new ArrayList<>(joining);
        ring.members().all().stream()
                .filter(member -> live.contains(member.index()) && member.index() != view.selfIndex())
                .forEach(others::add);
        ScatterGather.<Member, Boolean>queryEach(
                others,
                (member, done) -> poll.query(member, state -> {
                    if (state != null) {
                        freeBytes.put(member.index(), state.freeBytes());
                    }
                    done.accept(state != null);
                }),
                results -> onFreeBytes.accept(freeBytes));
    }
}
