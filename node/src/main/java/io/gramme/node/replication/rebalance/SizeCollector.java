package io.gramme.node.replication.rebalance;

import io.gramme.node.base.background.BudgetState;
import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.topology.SizeEstimates;
import io.gramme.ring.FeatureLevel;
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
    /** The bytes that a typical key needs in the log beyond its record, before compression. */
    private static final int LOG_BYTES_PER_KEY = 45;
    /** The bytes that it needs in both indexes, below and from the feature level of compression. */
    private static final int PLAIN_INDEX_BYTES_PER_KEY = 115;

    private static final int MASKED_INDEX_BYTES_PER_KEY = 70;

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
            double diskFactor = diskFactor((double) keys / Math.max(1, storedBytes));
            ports.freeBytes()
                    .accept(localBytes -> pollFreeBytes(
                            joining,
                            localBytes,
                            freeBytes -> onSizes.accept(new SizeEstimates(bytes, freeBytes, rate, diskFactor))));
        }));
    }

    /** Assumes that the receivers compress as well as this node does. */
    private double diskFactor(double keysPerByte) {
        Ring ring = ports.publisher().current().ring();
        boolean isMasked = ring != null && ring.level().allows(FeatureLevel.COMPRESSION);
        return ports.diskShare().getAsDouble() * (1 + keysPerByte * LOG_BYTES_PER_KEY)
                + keysPerByte * (isMasked ? MASKED_INDEX_BYTES_PER_KEY : PLAIN_INDEX_BYTES_PER_KEY);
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
