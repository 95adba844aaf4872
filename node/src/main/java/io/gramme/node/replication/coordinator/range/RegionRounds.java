package io.gramme.node.replication.coordinator.range;

import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.quorum.QuorumResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link NameRound} in this region and in each other region that counts for a page, and reports them as one. It
 * needs this region's round and the required number of the others. Confined to the shard's event loop.
 */
final class RegionRounds {
    private final RangeOperation.Parts parts;
    private final NameRound.Listener listener;
    private final List<NameRound> rounds = new ArrayList<>(1);
    private final List<NamePage> pages = new ArrayList<>();
    private final List<Integer> responders = new ArrayList<>();
    private boolean hasLocal;
    private int remainingRegions;
    private int failuresAllowed;
    private boolean finished;

    RegionRounds(
            RangeOperation.Parts parts,
            NameRound.Plan local,
            List<NameRound.Plan> others,
            int neededRegions,
            NameRound.Listener listener) {
        this.parts = parts;
        this.listener = listener;
        this.remainingRegions = neededRegions;
        this.failuresAllowed = others.size() - neededRegions;
        others.forEach(plan -> add(plan, plan.route().ring().region().name()));
        add(local, null);
    }

    private void add(NameRound.Plan plan, @Nullable String region) {
        rounds.add(new NameRound(parts.shard(), parts.scanner(), plan, new RegionListener(region)));
    }

    void start() {
        for (int i = 0; i < rounds.size() && !finished; i++) {
            rounds.get(i).start();
        }
    }

    void onTick(long nowNanos) {
        for (int i = 0; i < rounds.size() && !finished; i++) {
            rounds.get(i).onTick(nowNanos);
        }
    }

    private void end(Runnable report) {
        if (!finished) {
            finished = true;
            report.run();
        }
    }

    private final class RegionListener implements NameRound.Listener {
        /** {@code null} for this node's region. */
        private final @Nullable String region;

        RegionListener(@Nullable String region) {
            this.region = region;
        }

        @Override
        public void onPages(List<NamePage> received, List<Integer> owners) {
            pages.addAll(received);
            responders.addAll(owners);
            hasLocal |= region == null;
            remainingRegions -= region == null ? 0 : 1;
            if (hasLocal && remainingRegions <= 0) {
                end(() -> listener.onPages(pages, List.copyOf(responders)));
            }
        }

        @Override
        public void onNotIndexed() {
            fail(listener::onNotIndexed);
        }

        @Override
        public void onNewRing() {
            end(listener::onNewRing);
        }

        @Override
        public void onMissed(QuorumResult result, RequestFailure failure) {
            fail(() -> listener.onMissed(result, region == null ? failure : inRegion(failure)));
        }

        private void fail(Runnable report) {
            if (region == null || --failuresAllowed < 0) {
                end(report);
            }
        }

        private RequestFailure inRegion(RequestFailure failure) {
            return new RequestFailure(
                    failure.reason(),
                    failure.needed(),
                    failure.received(),
                    failure.failed().stream()
                            .map(node -> new FailedNode(node.node(), node.reason(), region))
                            .toList(),
                    failure.outcome(),
                    "in region " + region + ", " + failure.detail()
                            + "; retry when it is back, or clear with regions=local",
                    null,
                    null,
                    failure.retryAfterMillis(),
                    failure.epoch());
        }
    }
}
