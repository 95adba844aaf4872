package io.gramme.chaos.swarm;

import io.gramme.chaos.cluster.RegionQuorums;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.oracle.ClearCheck;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.PaginationCheck;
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
 * oracle records each delete with the context that was <em>listed</em>, not the one that was sent, so a delete that
 * removes anything else counts as a lost write. After a failure, the client sometimes starts again without its cursor.
 */
final class ClearScan {
    private final Workload workload;
    private final PagedQuery query;
    private final PagedScan scan;
    private final int r;
    private final Randomness random;
    private final WriteRequest.Options options;
    private ClearCheck clearCheck;

    /** @param r the requested R, 1 to 3 */
    ClearScan(Workload workload, PagedQuery query, int r, int maxLimit, Randomness random) {
        this.workload = workload;
        this.query = query;
        this.r = r;
        PagedScan.Behavior behavior =
                new PagedScan.Behavior(ListRequest.Detail.VALUES, r, maxLimit, 0, new ClientContexts());
        this.scan = new PagedScan(workload, query, behavior, random);
        this.random = random;
        int w = random.nextInt(4);
        RegionQuorum regionQuorum = workload.cluster().shape().hasRegions() && random.nextInt(3) == 0
                ? RegionQuorum.EACH
                : RegionQuorums.choose(workload.cluster(), random);
        this.options = new WriteRequest.Options(w == 0 ? null : w, null, Preconditions.NONE, false, regionQuorum);
        this.clearCheck = newCheck();
    }

    private ClearCheck newCheck() {
        return new ClearCheck(workload.cluster(), workload.readCheck(), query, options);
    }

    /** Requests the first step, and returns the scan that consists of all steps. */
    PagedScan start() {
        scan.continueWith(this::requestStep, 0);
        return scan;
    }

    private void requestStep(int machine, ListRequest request) {
        RunningNode node = workload.cluster().node(machine);
        ObservedStep step = new ObservedStep(node);
        workload.open().put(node.clear(request, options, step, step::onResult), machine);
    }

    /** The coordinator as one step sees it. */
    private final class ObservedStep implements Coordinator {
        private final RunningNode node;
        private final Coordinator delegate;
        private final PaginationCheck pageCheck =
                new PaginationCheck(workload.cluster(), workload.readCheck(), query, r);
        private final Map<Key, CausalContext> listed = new HashMap<>();
        private final Set<Key> pendingDeletes = new LinkedHashSet<>();
        private final Set<Key> alreadyDeleted = new HashSet<>();
        private int deletedCount;
        private ListPosition lastPageStart = ListPosition.START;

        ObservedStep(RunningNode node) {
            this.node = node;
            this.delegate = node.node().coordinator(0);
        }

        @Override
        public void list(ListRequest request, Consumer<ListResult> onResult) {
            checkAllDeleted();
            lastPageStart = request.from();
            pageCheck.onRequest(node);
            delegate.list(request, result -> {
                if (result instanceof ListResult.Page page) {
                    // A step need not begin at the start, so the oracle cannot check the keys that it omits.
                    List<ListResult.ListedKey> live = page.keys().stream()
                            .filter(entry -> !entry.isDeleted())
                            .toList();
                    pageCheck.checkReturnedKeys(
                            node, request, new ListResult.Page(live, page.next(), page.omissions(), page.epoch()));
                    page.keys().forEach(this::onListed);
                    clearCheck.onPage(node, page);
                }
                onResult.accept(result);
            });
        }

        private void onListed(ListResult.ListedKey entry) {
            LiveView view = entry.view();
            listed.put(entry.key(), view == null ? CausalContext.EMPTY : view.context());
            pendingDeletes.add(entry.key());
            if (entry.isDeleted()) {
                alreadyDeleted.add(entry.key());
                workload.count(CoverageEvent.DELETE_REPEATED);
            }
        }

        @Override
        public <R> void execute(KeyRequest<R> request, Consumer<R> onResult) {
            if (!(request instanceof WriteRequest delete)) {
                delegate.execute(request, onResult);
                return;
            }
            Consumer<WriteResult> observer = workload.observe(delete, listed.get(delete.key()), node.region());
            delegate.execute(request, result -> {
                observer.accept((WriteResult) result);
                if (result instanceof WriteResult.Written written) {
                    clearCheck.onDeleted(node, delete.key(), written.achievedQuorum());
                    pendingDeletes.remove(delete.key());
                    deletedCount += alreadyDeleted.contains(delete.key()) ? 0 : 1;
                    workload.count(CoverageEvent.KEY_CLEARED);
                }
                onResult.accept(result);
            });
        }

        @Override
        public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
            delegate.explain(key, budgetMillis, onExplained);
        }

        void onResult(SweepResult result) {
            if (!(result instanceof SweepResult.Step step)) {
                if (random.nextInt(3) == 0) {
                    scan.rewind();
                    clearCheck = newCheck();
                }
                scan.onFailure(ClearScan.this::requestStep, (RequestFailure) result);
                return;
            }
            if (!lastPageStart.equals(step.next())) {
                checkAllDeleted();
            }
            if (step.keys() + step.items() != deletedCount) {
                pageCheck.reportProblem("cleared " + deletedCount + " keys, but reported " + step);
            }
            if (step.next() == null && clearCheck.onComplete()) {
                workload.count(CoverageEvent.CLEAR_VERIFIED);
            }
            scan.onProgress(ClearScan.this::requestStep, step.next());
        }

        private void checkAllDeleted() {
            if (!pendingDeletes.isEmpty() || pageCheck.omitsUnreadableKeys()) {
                pageCheck.reportProblem("is a clear that moved past "
                        + (pageCheck.omitsUnreadableKeys() ? "unreadable keys" : pendingDeletes));
            }
        }
    }
}
