package io.gramme.node.replication.coordinator.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.runtime.sim.SimTimers;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.Coordinator;
import io.gramme.node.replication.coordinator.Explanation;
import io.gramme.node.replication.coordinator.KeyRequest;
import io.gramme.node.replication.coordinator.ListPosition;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListRequest.Detail;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ListResult.ListedKey;
import io.gramme.node.replication.coordinator.ListResult.Page;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.Selection;
import io.gramme.node.replication.coordinator.SweepResult;
import io.gramme.node.replication.coordinator.SweepResult.Step;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.Sibling;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bounds of one step of a count or a clear, against a coordinator whose results the test supplies. */
class SweepTest {
    private static final RequestFailure FAILURE =
            RequestFailure.of(RequestFailure.Reason.QUORUM_FAILED, Outcome.NONE, "test");
    private static final WriteResult WRITTEN = new WriteResult.Written(
            new Dot(1, 1), CausalContext.EMPTY, "", null, new AchievedQuorum(2, 3, 2, 2, 0, Epoch.NONE));

    private final SimLoop loop = new SimLoop();
    private final SimClock clock = new SimClock(loop);
    private final Deque<Consumer<ListResult>> pendingLists = new ArrayDeque<>();
    private final Deque<Consumer<WriteResult>> pendingDeletes = new ArrayDeque<>();
    private final List<SweepResult> results = new ArrayList<>();
    private final Sweep.Ports ports =
            new Sweep.Ports(new FakeCoordinator(), clock, new SimTimers(loop, new SimExecutor(loop, "loop"), clock));

    private final class FakeCoordinator implements Coordinator {
        @Override
        @SuppressWarnings("unchecked")
        public <R> void execute(KeyRequest<R> request, Consumer<R> onResult) {
            pendingDeletes.add((Consumer<WriteResult>) onResult);
        }

        @Override
        public void list(ListRequest request, Consumer<ListResult> onResult) {
            pendingLists.add(onResult);
        }

        @Override
        public void explain(Key key, int budgetMillis, Consumer<Explanation> onExplained) {
            throw new UnsupportedOperationException();
        }
    }

    private static ListRequest request(int timeoutMillis) {
        Selection selection = new Selection.OfBucket(new byte[] {'b'}, new byte[0], true);
        return new ListRequest(
                selection, ListPosition.START, 1_000, Detail.VALUES, null, timeoutMillis, "id", new RequestTimeline());
    }

    private void completeList(int keys, @Nullable Integer nextHash, int unreadPartitions) {
        Sibling value = new Sibling(
                new Dot(1, 1), 1, Content.value(ValueBytes.of("v"), "text/plain", 1), null, List.of(), null);
        ListedKey listed = new ListedKey(Key.of("b", "k"), new LiveView(List.of(value), CausalContext.EMPTY), 10);
        ListPosition next = nextHash == null ? null : ListPosition.atHash(nextHash);
        pendingLists.remove().accept(new Page(Collections.nCopies(keys, listed), next, unreadPartitions, Epoch.NONE));
        loop.runFor(Duration.ofMillis(1));
    }

    private void completeDeletes(WriteResult result) {
        while (!pendingDeletes.isEmpty()) {
            pendingDeletes.remove().accept(result);
        }
        loop.runFor(Duration.ofMillis(1));
    }

    private void assertStep(long keys, long nextHash) {
        assertThat(results).singleElement().isInstanceOfSatisfying(Step.class, step -> {
            assertThat(step.keys()).isEqualTo(keys);
            assertThat(step.next()).extracting(ListPosition::hash).isEqualTo(nextHash);
        });
    }

    @Test
    void aFailedDeleteEndsTheStepBeforeItsPageEvenAtTheEndOfTheSelection() {
        Sweep.clear(ports, request(2_000), WriteRequest.Options.DEFAULT, Deadline.NONE, results::add);
        completeList(5, 7, 0);
        completeDeletes(WRITTEN);
        completeList(100, null, 0);
        assertThat(pendingDeletes).hasSize(Sweep.MAX_DELETES_IN_FLIGHT);

        pendingDeletes.remove().accept(FAILURE);
        assertThat(results).as("waits for the deletes in flight").isEmpty();
        completeDeletes(WRITTEN);

        assertStep(5 + Sweep.MAX_DELETES_IN_FLIGHT - 1, 7);
    }

    @Test
    void reportsFailedDeletesThatMayHaveTakenEffect() {
        Sweep.clear(ports, request(2_000), WriteRequest.Options.DEFAULT, Deadline.NONE, results::add);
        completeList(4, null, 0);
        pendingDeletes.remove().accept(WRITTEN);
        pendingDeletes.remove().accept(FAILURE);
        completeDeletes(FAILURE.withOutcome(Outcome.PARTIAL));

        assertStep(1, 0);
        assertThat(((Step) results.get(0)).unconfirmed()).isEqualTo(2);
    }

    @Test
    void startsNoDeleteThatWouldTimeOut() {
        Sweep.clear(ports, request(2_000), WriteRequest.Options.DEFAULT, Deadline.NONE, results::add);
        completeList(100, null, 0);
        loop.runFor(Duration.ofMillis(1_100));
        completeDeletes(WRITTEN);

        assertStep(Sweep.MAX_DELETES_IN_FLIGHT, 0);
    }

    @Test
    void aStepWithoutProgressReportsItsFailure() {
        Sweep.clear(ports, request(2_000), WriteRequest.Options.DEFAULT, Deadline.NONE, results::add);
        completeList(3, null, 0);
        completeDeletes(FAILURE);

        assertThat(results).containsExactly(FAILURE);
    }

    @Test
    void aCountLeavesAPageWithOmissionsToTheNextStep() {
        Sweep.count(ports, request(2_000), results::add);
        completeList(5, 7, 0);
        completeList(3, null, 1);

        assertStep(5, 7);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2_000})
    void endsAtHalfItsTimeout(int timeoutMillis) {
        Sweep.count(ports, request(timeoutMillis), results::add);
        loop.runFor(Duration.ofMillis(timeoutMillis).dividedBy(2));
        completeList(5, 7, 0);

        assertStep(5, 7);
    }

    @Test
    void endsAfter4096Pages() {
        Sweep.count(ports, request(600_000), results::add);
        for (int page = 1; page <= 4_096; page++) {
            completeList(1, page, 0);
        }

        assertStep(4_096, 4_096);
    }
}
