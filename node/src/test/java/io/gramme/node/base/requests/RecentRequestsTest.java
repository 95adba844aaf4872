package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.requests.Counts.Count;
import io.gramme.node.base.requests.Phases.ReplicaAction;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.Key;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentRequestsTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final RecentRequests recent = new RecentRequests(ServiceLevels.DEFAULT, ObjectiveMetrics.NONE);

    @Test
    void aKeyThatTakesATenthOfAllRequestsIsFirstWithinASecond() {
        SeededRandomness random = new SeededRandomness(1);
        Key hot = Key.of("cart", "hot");
        for (int i = 0; i < 10_000; i++) {
            Key key = i % 10 == 0 ? hot : Key.of("cart", "key" + random.nextInt(1_000_000));
            recent.asked(key, false, 5, i * SECOND / 10_000);
        }
        var first = recent.keys(SECOND)
                .counts()
                .top(1, Comparator.comparingLong(Count::requests).reversed())
                .get(0);
        assertThat(first.getKey()).isEqualTo(hot);
        assertThat(first.getValue().requests() + first.getValue().error()).isBetween(1_000L, 1_100L);
        assertThat(recent.buckets(SECOND).counts().items().values()).containsExactly(new Count(10_000, 0, 0, 50_000));
    }

    @Test
    void anIdleKeyIsForgottenWithinAMinute() {
        Key key = Key.of("cart", "once");
        recent.asked(key, true, 1, 0);
        assertThat(recent.keys(40 * SECOND).counts().items()).containsKey(key);
        assertThat(recent.keys(40 * SECOND).nanos()).isEqualTo(40 * SECOND);
        assertThat(recent.keys(71 * SECOND).counts().items()).isEmpty();
        recent.asked(key, true, 1, 72 * SECOND);
        assertThat(recent.keys(200 * SECOND).counts().items()).isEmpty();
    }

    private static SlowRequest took(long millis, long atSecond) {
        long end = atSecond * SECOND;
        Phases phases = new Phases(end - millis * 1_000_000, end - millis * 1_000_000);
        return new SlowRequest("" + millis, "get", new byte[1], null, 200, 0, "anyone", false, null, 0, end, phases);
    }

    private void add(long millis, long atSecond) {
        SlowRequest request = took(millis, atSecond);
        if (recent.isSlow(request.nanos(), request.respondedNanos())) {
            recent.add(request);
        }
    }

    private List<String> slow(long atSecond) {
        return recent.slow(atSecond * SECOND).stream().map(SlowRequest::id).toList();
    }

    @Test
    void oneBadMinuteDoesNotPushOutTheOthers() {
        add(7, 10);
        IntStream.range(0, 1_000).forEach(i -> add(1_000 + i, 70));
        add(8, 130);
        assertThat(slow(131)).containsExactly("7", "1999", "1998", "1997", "1996", "1995", "8");
        assertThat(slow(3_605))
                .as("an hour after the first")
                .containsExactly("1999", "1998", "1997", "1996", "1995", "8");
        assertThat(slow(10_000)).isEmpty();
    }

    @Test
    void theBottleneckIsTheLongestWait() {
        Phases phases = new Phases(0, 0);
        phases.started(1);
        phases.startRequest(ReplicaAction.WRITE, "n1", 1).replied(3);
        phases.startRequest(ReplicaAction.WRITE, "n2", 1).replied(40);
        phases.startRequest(ReplicaAction.WRITE, "n3", 1);
        phases.startRequest(ReplicaAction.WRITE_HINT, "n4", 50).replied(60);
        phases.reached(60);
        assertThat(Bottleneck.of(phases, 61)).isEqualTo(new Bottleneck("write", "n3", 59));
        assertThat(Bottleneck.of(phases, 200)).isEqualTo(new Bottleneck("answer", null, 140));
    }
}
