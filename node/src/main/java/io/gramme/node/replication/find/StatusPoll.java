package io.gramme.node.replication.find;

import io.gramme.node.base.runtime.ScatterGather;
import io.gramme.node.replication.coordinator.shard.Shard;
import io.gramme.node.store.storage.NameRange;
import io.gramme.node.store.terms.IndexSpec;
import io.gramme.ring.Ring;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Scans a range without entries on all owners, which shows where a find would be declined or overflow. Used once. */
final class StatusPoll {
    /** No term starts with this byte. An owner would not look for overflow keys if the range were empty. */
    private static final NameRange NOTHING = new NameRange(new byte[] {0x7e}, new byte[] {0x7f}, false);

    private final TermRequests requests;
    private final Coverage coverage;
    private final Set<String> pendingNodes = new TreeSet<>();
    private final Set<byte[]> overflow = new TreeSet<>(Arrays::compareUnsigned);

    StatusPoll(Shard shard, TermScanner scanner, Ring ring, IndexSpec index, int budgetMillis) {
        long deadlineNanos = shard.nowNanos() + budgetMillis * 1_000_000L;
        this.requests = new TermRequests(shard, scanner, ring, index, NOTHING, 1, deadlineNanos);
        this.coverage = new Coverage(ring, requests.quorum(null), node -> 0);
    }

    void start(Consumer<@Nullable IndexStatus> onStatus) {
        int count = requests.ring().shape().partitions().count();
        ScatterGather.<Map.Entry<Integer, BitSet>, Boolean>queryEach(
                coverage.assign(true).entrySet(),
                (request, onEnd) -> requests.send(
                        request.getKey(),
                        request.getValue(),
                        page -> {
                            overflow.addAll(page.overflow());
                            onEnd.accept(onResponse(request, page.partitions()));
                        },
                        failure -> onEnd.accept(onResponse(request, new BitSet()))),
                results -> onStatus.accept(new IndexStatus(
                        (int) IntStream.range(0, count)
                                .filter(p -> coverage.scanned(p) >= coverage.needed(p))
                                .count(),
                        count,
                        pendingNodes.stream().toList(),
                        overflow.size() > TermPage.MAX_OVERFLOW)));
    }

    private boolean onResponse(Map.Entry<Integer, BitSet> request, BitSet ready) {
        coverage.onResponse(request.getValue(), ready);
        return ready.equals(request.getValue())
                || pendingNodes.add(requests.shard().ports.views().current().name(request.getKey()));
    }
}
