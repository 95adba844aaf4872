package io.gramme.node.cluster.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.cluster.transport.Failure;
import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.wire.PendingRequests.Pending;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {
    private static final PeerOutcome TIMED_OUT = new Failure.TimedOut();

    private final PendingRequests.Owner owner = pending -> {};

    /** The naive model is a map from request id to deadline. */
    @Test
    void endsEachRequestOnceAndOnTimeLikeANaiveModel() {
        Randomness random = new SeededRandomness(1);
        PendingRequests table = new PendingRequests(0);
        Map<Long, Long> deadlines = new TreeMap<>();
        long[] nowMillis = {0};
        List<String> violations = new ArrayList<>();
        for (int step = 0; step < 12_000; step++) {
            int choice = random.nextInt(10);
            if (choice < 5) {
                int timeoutMillis = 1 + random.nextInt(random.nextInt(20) == 0 ? 20_000 : 300);
                long[] id = {0};
                Pending pending = table.add(
                        nowMillis[0],
                        timeoutMillis,
                        outcome -> onOutcome(deadlines, id[0], nowMillis[0], outcome, violations),
                        owner);
                id[0] = Objects.requireNonNull(pending).id;
                deadlines.put(id[0], nowMillis[0] + timeoutMillis);
            } else if (choice < 8 && !deadlines.isEmpty()) {
                List<Long> ids = new ArrayList<>(deadlines.keySet());
                long id = ids.get(random.nextInt(ids.size()));
                assertThat(table.complete(id, new Failure.ConnectionLost())).isTrue();
                assertThat(table.complete(id, new Failure.ConnectionLost()))
                        .as("twice")
                        .isFalse();
            } else {
                nowMillis[0] += random.nextInt(random.nextInt(200) == 0 ? 30_000 : 15);
                table.expire(nowMillis[0]);
                long tickStartMillis = nowMillis[0] / PendingRequests.TICK_MILLIS * PendingRequests.TICK_MILLIS;
                assertThat(deadlines.values())
                        .allMatch(deadline -> deadline > tickStartMillis - PendingRequests.TICK_MILLIS);
            }
            assertThat(table.count()).isEqualTo(deadlines.size());
        }
        assertThat(violations).isEmpty();
    }

    private static void onOutcome(
            Map<Long, Long> deadlines, long id, long nowMillis, PeerOutcome outcome, List<String> violations) {
        Long deadline = deadlines.remove(id);
        if (deadline == null) {
            violations.add("unknown " + id);
        } else if (outcome.equals(TIMED_OUT) && nowMillis < deadline) {
            violations.add(id + " timed out " + (deadline - nowMillis) + " ms early");
        }
    }

    @Test
    void allowsCallbacksToAddAndCompleteOtherRequests() {
        PendingRequests table = new PendingRequests(0);
        List<PeerOutcome> outcomes = new ArrayList<>();
        Pending[] second = new Pending[1];
        table.add(
                0,
                50,
                outcome -> {
                    outcomes.add(outcome);
                    table.complete(Objects.requireNonNull(second[0]).id, new Failure.ConnectionLost());
                    table.add(60, 50, outcomes::add, owner);
                },
                owner);
        second[0] = Objects.requireNonNull(table.add(0, 50, outcomes::add, owner));
        table.expire(60);
        assertThat(outcomes).containsExactly(TIMED_OUT, new Failure.ConnectionLost());
        table.expire(200);
        assertThat(outcomes).hasSize(3);
        assertThat(table.count()).isZero();
    }

    @Test
    void endsOnlyTheRequestsOfOneOwner() {
        PendingRequests table = new PendingRequests(0);
        List<String> ended = new ArrayList<>();
        PendingRequests.Owner other = pending -> {};
        table.add(0, 50, outcome -> ended.add("mine"), owner);
        table.add(0, 50, outcome -> ended.add("other"), other);
        table.completeAll(other, new Failure.ConnectionLost());
        assertThat(ended).containsExactly("other");
    }

    @Test
    void rejectsRequestsBeyondTheLimit() {
        PendingRequests table = new PendingRequests(0);
        for (int i = 0; i < PendingRequests.MAX_REQUESTS; i++) {
            assertThat(table.add(0, 50, outcome -> {}, owner)).isNotNull();
        }
        assertThat(table.add(0, 50, outcome -> {}, owner)).isNull();
        table.expire(100);
        assertThat(table.count()).isZero();
        assertThat(table.add(100, 50, outcome -> {}, owner)).isNotNull();
    }
}
