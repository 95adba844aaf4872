package io.gramme.node.base.requests;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.requests.Counts.Count;
import io.gramme.node.base.requests.RequestTimeline.ReplicaAction;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.ring.Key;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RecentRequestsTest {
    private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final RecentRequests recent = new RecentRequests(ServiceLevels.DEFAULT, ObjectiveMetrics.NONE);

    @Test
    void aKeyWithATenthOfAllRequestsRanksFirstWithinASecond() {
        SeededRandomness random = new SeededRandomness(1);
        Key hot = Key.of("cart", "hot");
        for (int i = 0; i < 10_000; i++) {
            Key key = i % 10 == 0 ? hot : Key.of("cart", "key" + random.nextInt(1_000_000));
            recent.onRequest(key, false, 5, i * SECOND_NANOS / 10_000);
        }
        var hottest = recent.topKeys(SECOND_NANOS)
                .counts()
                .top(1, Comparator.comparingLong(Count::requests).reversed())
                .get(0);
        assertThat(hottest.getKey()).isEqualTo(hot);
        assertThat(hottest.getValue().requests() + hottest.getValue().error()).isBetween(1_000L, 1_100L);
        assertThat(recent.topBuckets(SECOND_NANOS).counts().items().values())
                .containsExactly(new Count(10_000, 0, 0, 50_000));
    }

    @Test
    void anIdleKeyIsForgottenWithinAMinute() {
        Key key = Key.of("cart", "once");
        recent.onRequest(key, true, 1, 0);
        assertThat(recent.topKeys(40 * SECOND_NANOS).counts().items()).containsKey(key);
        assertThat(recent.topKeys(40 * SECOND_NANOS).periodNanos()).isEqualTo(40 * SECOND_NANOS);
        assertThat(recent.topKeys(71 * SECOND_NANOS).counts().items()).isEmpty();
        recent.onRequest(key, true, 1, 72 * SECOND_NANOS);
        assertThat(recent.topKeys(200 * SECOND_NANOS).counts().items()).isEmpty();
    }

    private static SlowRequest slowRequest(long latencyMillis, long atSecond) {
        long endNanos = atSecond * SECOND_NANOS;
        RequestTimeline phases =
                new RequestTimeline(endNanos - latencyMillis * 1_000_000, endNanos - latencyMillis * 1_000_000);
        return new SlowRequest(
                "" + latencyMillis, "get", new byte[1], null, 200, 0, "anyone", false, null, 0, endNanos, phases);
    }

    private void add(long latencyMillis, long atSecond) {
        SlowRequest request = slowRequest(latencyMillis, atSecond);
        if (recent.isSlow(request.nanos(), request.respondedNanos())) {
            recent.add(request);
        }
    }

    private List<String> slowRequestIds(long atSecond) {
        return recent.slowRequests(atSecond * SECOND_NANOS).stream()
                .map(SlowRequest::id)
                .toList();
    }

    @Test
    void slowRequestsOfOneMinuteDoNotEvictThoseOfOtherMinutes() {
        add(7, 10);
        IntStream.range(0, 1_000).forEach(i -> add(1_000 + i, 70));
        add(8, 130);
        assertThat(slowRequestIds(131)).containsExactly("7", "1999", "1998", "1997", "1996", "1995", "8");
        assertThat(slowRequestIds(3_605))
                .as("an hour after the first")
                .containsExactly("1999", "1998", "1997", "1996", "1995", "8");
        assertThat(slowRequestIds(10_000)).isEmpty();
    }

    @Test
    void theBottleneckIsTheLongestWait() {
        RequestTimeline phases = new RequestTimeline(0, 0);
        phases.started(1);
        phases.startRequest(ReplicaAction.WRITE, "n1", 1).replied(3);
        phases.startRequest(ReplicaAction.WRITE, "n2", 1).replied(40);
        phases.startRequest(ReplicaAction.WRITE, "n3", 1);
        phases.startRequest(ReplicaAction.WRITE_HINT, "n4", 50).replied(60);
        phases.decided(60);
        assertThat(Bottleneck.of(phases, 61)).isEqualTo(new Bottleneck("write", "n3", 59));
        assertThat(Bottleneck.of(phases, 200)).isEqualTo(new Bottleneck("answer", null, 140));
    }
}
