package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.PaginationCheck;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.ring.Key;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's count, in steps at random nodes. The pages that its steps read are checked as one scan, and the reported
 * figures must add up to that scan's keys.
 */
final class CountScan {
    private final Workload workload;
    private final PagedScan scan;
    private long keyCount;
    private long itemCount;

    /** @param r the requested R, 1 to 3 */
    CountScan(Workload workload, PagedQuery query, int r, Randomness random) {
        this.workload = workload;
        this.scan = new PagedScan(
                workload,
                query,
                new PagedScan.Behavior(ListRequest.Detail.SIZES, r, 1, 0, new ClientContexts()),
                random);
    }

    /** Requests the first step, and returns the scan that consists of all steps. */
    PagedScan start() {
        scan.continueWith(this::requestStep, 0);
        return scan;
    }

    private void requestStep(int machine, ListRequest request) {
        RunningNode node = workload.cluster().node(machine);
        workload.open()
                .put(node.count(request, new ObservedStep(node, scan.paginationCheck()), this::onResult), machine);
    }

    private void onResult(SweepResult result) {
        if (!(result instanceof SweepResult.Step step)) {
            scan.onFailure(this::requestStep, (RequestFailure) result);
            return;
        }
        keyCount += step.keys();
        itemCount += step.items();
        Set<Key> listed = scan.paginationCheck().returnedKeys();
        if (keyCount + itemCount != listed.size()
                || itemCount != listed.stream().filter(Key::isItem).count()) {
            scan.paginationCheck()
                    .reportProblem("counted " + keyCount + " keys and " + itemCount + " items, but listed " + listed);
        }
        if (step.next() == null) {
            workload.count(CoverageEvent.COUNT_ENDED);
        }
        scan.onProgress(this::requestStep, step.next());
    }

    /** The coordinator as one step sees it. A page with omissions does not count, and must be read again. */
    private record ObservedStep(RunningNode node, PaginationCheck check) implements Coordinator {
        @Override
        public void list(ListRequest request, Consumer<ListResult> onResult) {
            check.onRequest(node);
            node.node().coordinator(0).list(request, result -> {
                if (result instanceof ListResult.Page page && page.omissions() == 0) {
                    check.onPage(node, request, page);
                }
                onResult.accept(result);
            });
        }

        @Override
        public <R> void execute(KeyRequest<R> request, Consumer<R> onResult) {
            node.node().coordinator(0).execute(request, onResult);
        }

        @Override
        public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
            node.node().coordinator(0).explain(key, budgetMillis, onExplained);
        }
    }
}
