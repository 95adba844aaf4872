package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.WalkCheck;
import io.gramme.chaos.oracle.WalkQuery;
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
 * One client's count, in steps at random nodes. The pages that its steps read are judged as one walk, and the reported
 * figures must add up to that walk's keys.
 */
final class Count {
    private final Workload workload;
    private final Walk walk;
    private long keys;
    private long items;

    /** @param r the requested R, 1 to 3 */
    Count(Workload workload, WalkQuery query, int r, Randomness random) {
        this.workload = workload;
        this.walk = new Walk(
                workload, query, new Walk.Style(ListRequest.Detail.SIZES, r, 1, 0, new ClientMemory()), random);
    }

    /** Requests the first step, and returns the walk that consists of all steps. */
    Walk start() {
        walk.continueWith(this::requestStep, 0);
        return walk;
    }

    private void requestStep(int machine, ListRequest request) {
        RunningNode node = workload.cluster().node(machine);
        workload.open().put(node.count(request, new ObservedStep(node, walk.check()), this::onResult), machine);
    }

    private void onResult(SweepResult result) {
        if (!(result instanceof SweepResult.Step step)) {
            walk.onFailure(this::requestStep, (RequestFailure) result);
            return;
        }
        keys += step.keys();
        items += step.items();
        Set<Key> listed = walk.check().returned();
        if (keys + items != listed.size()
                || items != listed.stream().filter(Key::isItem).count()) {
            walk.check().problem("counted " + keys + " keys and " + items + " items, but listed " + listed);
        }
        if (step.next() == null) {
            workload.count(CoverageEvent.COUNT_ENDED);
        }
        walk.onProgress(this::requestStep, step.next());
    }

    /** The coordinator as one step sees it. A page with omissions does not count, and must be read again. */
    private record ObservedStep(RunningNode node, WalkCheck check) implements Coordinator {
        @Override
        public void list(ListRequest request, Consumer<ListResult> onResult) {
            check.onRequest(node);
            node.node().coordinator(0).list(request, result -> {
                if (result instanceof ListResult.Page page && page.unread() == 0) {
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
