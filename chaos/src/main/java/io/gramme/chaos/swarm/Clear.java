package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RegionQuorums;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ClearCheck;
import io.gramme.chaos.oracle.WalkCheck;
import io.gramme.chaos.oracle.WalkQuery;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One client's clear, in steps at random nodes. It observes the requests that each step makes to its coordinator. The
 * oracle learns each delete with the context that was <em>listed</em>, not the one that was sent, so a delete that
 * removes anything else counts as a lost write. After a failure, the client sometimes starts again without its cursor.
 */
final class Clear {
    private final Workload workload;
    private final WalkQuery query;
    private final Walk walk;
    private final int r;
    private final Randomness random;
    private final WriteRequest.Options options;
    private ClearCheck outcome;

    /** @param r the requested R, 1 to 3 */
    Clear(Workload workload, WalkQuery query, int r, int maxLimit, Randomness random) {
        this.workload = workload;
        this.query = query;
        this.r = r;
        Walk.Style style = new Walk.Style(ListRequest.Detail.VALUES, r, maxLimit, 0, new ClientMemory());
        this.walk = new Walk(workload, query, style, random);
        this.random = random;
        int w = random.nextInt(4);
        RegionQuorum regions = workload.cluster().shape().hasRegions() && random.nextInt(3) == 0
                ? RegionQuorum.EACH
                : RegionQuorums.draw(workload.cluster(), random);
        this.options = new WriteRequest.Options(w == 0 ? null : w, null, Preconditions.NONE, false, regions);
        this.outcome = newCheck();
    }

    private ClearCheck newCheck() {
        return new ClearCheck(workload.cluster(), workload.reads(), query, options);
    }

    /** Requests the first step, and returns the walk that consists of all steps. */
    Walk start() {
        walk.continueWith(this::requestStep, 0);
        return walk;
    }

    private void requestStep(int machine, ListRequest request) {
        RunningNode node = workload.cluster().node(machine);
        ObservedStep step = new ObservedStep(node);
        workload.open().put(node.clear(request, options, step, step::onResult), machine);
    }

    /** The coordinator as one step sees it. */
    private final class ObservedStep implements Coordinator {
        private final RunningNode node;
        private final Coordinator real;
        private final WalkCheck check = new WalkCheck(workload.cluster(), workload.reads(), query, r);
        private final Map<Key, CausalContext> listed = new HashMap<>();
        private final Set<Key> undeleted = new LinkedHashSet<>();
        private final Set<Key> repeated = new HashSet<>();
        private int deleted;
        private ListPosition lastPage = ListPosition.START;

        ObservedStep(RunningNode node) {
            this.node = node;
            this.real = node.node().coordinator(0);
        }

        @Override
        public void list(ListRequest request, Consumer<ListResult> onResult) {
            checkAllDeleted();
            lastPage = request.from();
            check.onRequest(node);
            real.list(request, result -> {
                if (result instanceof ListResult.Page page) {
                    // A step need not begin at the start, so the oracle cannot judge the keys that it omits.
                    List<ListResult.Listed> live = page.keys().stream()
                            .filter(entry -> !entry.isDeleted())
                            .toList();
                    check.onPart(node, request, new ListResult.Page(live, page.next(), page.unread(), page.epoch()));
                    page.keys().forEach(this::onListed);
                    outcome.onPage(node, page);
                }
                onResult.accept(result);
            });
        }

        private void onListed(ListResult.Listed entry) {
            LiveView view = entry.view();
            listed.put(entry.key(), view == null ? CausalContext.EMPTY : view.context());
            undeleted.add(entry.key());
            if (entry.isDeleted()) {
                repeated.add(entry.key());
                workload.count(CoverageEvent.DELETE_REPEATED);
            }
        }

        @Override
        public <R> void execute(KeyRequest<R> request, Consumer<R> onResult) {
            if (!(request instanceof WriteRequest delete)) {
                real.execute(request, onResult);
                return;
            }
            Consumer<WriteResult> observer = workload.observe(delete, listed.get(delete.key()), node.region());
            real.execute(request, result -> {
                observer.accept((WriteResult) result);
                if (result instanceof WriteResult.Written written) {
                    outcome.onDeleted(node, delete.key(), written.achieved());
                    undeleted.remove(delete.key());
                    deleted += repeated.contains(delete.key()) ? 0 : 1;
                    workload.count(CoverageEvent.KEY_CLEARED);
                }
                onResult.accept(result);
            });
        }

        @Override
        public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
            real.explain(key, budgetMillis, onExplained);
        }

        void onResult(SweepResult result) {
            if (!(result instanceof SweepResult.Step step)) {
                if (random.nextInt(3) == 0) {
                    walk.rewind();
                    outcome = newCheck();
                }
                walk.onFailure(Clear.this::requestStep, (RequestFailure) result);
                return;
            }
            if (!lastPage.equals(step.next())) {
                checkAllDeleted();
            }
            if (step.keys() + step.items() != deleted) {
                check.problem("cleared " + deleted + " keys, but reported " + step);
            }
            if (step.next() == null && outcome.onComplete()) {
                workload.count(CoverageEvent.CLEAR_JUDGED);
            }
            walk.onProgress(Clear.this::requestStep, step.next());
        }

        private void checkAllDeleted() {
            if (!undeleted.isEmpty() || check.hasGaps()) {
                check.problem("is a clear that moved past " + (check.hasGaps() ? "unreadable keys" : undeleted));
            }
        }
    }
}
