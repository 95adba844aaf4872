package io.gramme.chaos.documents;

import io.gramme.chaos.cluster.Cluster;
import io.gramme.chaos.cluster.RunningNode;
import io.gramme.chaos.documents.DocumentHistory.ViewConditions;
import io.gramme.chaos.oracle.PagedQuery;
import io.gramme.chaos.oracle.ResponderTracker;
import io.gramme.chaos.oracle.Responders;
import io.gramme.chaos.reach.CoverageEvent;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.LiveView;
import io.gramme.ring.Key;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One page of a range or a list of documents, or one step of a clear of them, on one node. It stands between the step
 * and the node's coordinator, so the oracle receives each listed value as a read and each delete as a change.
 */
final class DocumentScan implements Coordinator {
    private static final int LIMIT = 100;
    private static final int R = 2;

    private final DocumentClients clients;
    private final PagedQuery query;
    private final int machine;
    private final RunningNode node;
    private final Map<Key, DocumentView> listed = new HashMap<>();
    private final Set<Key> undeleted = new LinkedHashSet<>();
    private final ListRequest firstRequest;
    private ListPosition lastPageStart = ListPosition.START;
    private int deleted;

    /** @param machine a machine that is running and has the merge bucket */
    DocumentScan(DocumentClients clients, PagedQuery query, int machine) {
        this.clients = clients;
        this.query = query;
        this.machine = machine;
        this.node = clients.cluster().node(machine);
        this.firstRequest = new ListRequest(
                query.selection(),
                ListPosition.START,
                LIMIT,
                ListRequest.Detail.VALUES,
                R,
                Cluster.BUDGET_MILLIS,
                "documents",
                new RequestTimeline());
    }

    void read() {
        clients.trackCall(node.list(firstRequest, pageCheck(firstRequest)), machine);
    }

    void clear() {
        clients.trackCall(node.clear(firstRequest, this, this::onStep), machine);
    }

    @Override
    public void list(ListRequest request, Consumer<ListResult> onResult) {
        checkAllDeleted();
        lastPageStart = request.from();
        node.node().coordinator(0).list(request, pageCheck(request).andThen(onResult));
    }

    private Consumer<ListResult> pageCheck(ListRequest request) {
        long startNanos = clients.nowNanos();
        return result -> {
            if (!(result instanceof ListResult.Page page)) {
                return;
            }
            page.keys().forEach(entry -> onListed(entry, pageConditions(entry.key(), page, startNanos)));
            if (request.from().equals(ListPosition.START) && page.next() == null && page.omissions() == 0) {
                LiveView absent = new LiveView(List.of(), CausalContext.EMPTY);
                clients.keys().stream()
                        .filter(key -> query.selects(key) && !listed.containsKey(key))
                        .forEach(key -> clients.check(key, absent, pageConditions(key, page, startNanos)));
            }
        };
    }

    private void onListed(ListResult.ListedKey entry, ViewConditions conditions) {
        Key key = entry.key();
        LiveView view = entry.view();
        if (view == null || !query.selects(key)) {
            clients.reportProblem(query + " returned " + entry);
            return;
        }
        clients.count(CoverageEvent.DOCUMENT_LISTED);
        listed.put(key, clients.check(key, view, conditions));
        if (!view.isNotFound()) {
            undeleted.add(key);
        }
    }

    private ViewConditions pageConditions(Key key, ListResult.Page page, long startNanos) {
        ResponderTracker tracker = clients.responderTracker();
        int owners = Math.min(
                R, tracker.smallestReplicaSet(node.region(), key, new AchievedQuorum(R, R, R, 0, 0, page.epoch())));
        Responders responders = tracker.of(
                node.region(),
                new ResponderTracker.RequestedQuorum(key, R, null),
                new AchievedQuorum(owners, owners, owners, 0, 0, page.epoch()));
        return new ViewConditions(
                query + " on " + node.machine() + " at " + startNanos / 1_000_000 + " ms",
                clients.mustSee(responders, startNanos),
                0);
    }

    @Override
    @SuppressWarnings("unchecked") // the result of a write request is a write result
    public <T> void execute(KeyRequest<T> request, Consumer<T> onResult) {
        if (request instanceof WriteRequest delete) {
            delete(delete, (Consumer<WriteResult>) onResult);
        } else {
            node.node().coordinator(0).execute(request, onResult);
        }
    }

    private void delete(WriteRequest sent, Consumer<WriteResult> onResult) {
        Key key = sent.key();
        PatchBuilder patch = clients.newChange(key, sent.context() == null ? null : listed.get(key));
        patch.replace();
        WriteRequest trackedRequest = new WriteRequest(
                key,
                sent.mutation(),
                sent.context(),
                sent.id(),
                sent.options(),
                patch.change.requestId(),
                sent.deadline());
        Consumer<WriteResult> observer = clients.registerAttempt(patch.change, trackedRequest, machine);
        node.node().coordinator(0).execute(trackedRequest, observer.andThen(result -> {
            if (result instanceof WriteResult.Written && undeleted.remove(key)) {
                deleted++;
                clients.count(
                        sent.context() == null ? CoverageEvent.BUSY_DOCUMENT_CLEARED : CoverageEvent.DOCUMENT_CLEARED);
            }
            onResult.accept(result);
        }));
    }

    @Override
    public void explain(Key key, int budgetMillis, Consumer<@Nullable Explanation> onExplained) {
        node.node().coordinator(0).explain(key, budgetMillis, onExplained);
    }

    private void onStep(SweepResult result) {
        if (result instanceof SweepResult.Step step) {
            if (!lastPageStart.equals(step.next())) {
                checkAllDeleted();
            }
            if (step.keys() + step.items() != deleted) {
                clients.reportProblem(
                        "a clear of " + query + " deleted " + deleted + " documents, but reported " + step);
            }
        }
    }

    private void checkAllDeleted() {
        if (!undeleted.isEmpty()) {
            clients.reportProblem("a clear of " + query + " on " + node.machine() + " moved past " + undeleted
                    + " without an acknowledged delete");
        }
    }
}
