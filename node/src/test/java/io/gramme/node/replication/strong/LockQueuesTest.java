package io.gramme.node.replication.strong;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.WatchMessage.QueuePlace;
import io.gramme.ring.Key;
import io.gramme.ring.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockQueuesTest {
    private static final Key LOCK = Key.of("jobs", "a").strong();
    private static final NodeId NODE = new NodeId(0, 1);
    private static final NodeId OTHER_NODE = new NodeId(0, 2);

    private final List<Long> woken = new ArrayList<>();
    private final LockQueues queues = new LockQueues((node, key, ticket) -> woken.add(ticket));

    private boolean isFirst(long ticket) {
        return queues.join(LOCK, ticket, NODE, 0).isFirst();
    }

    @Test
    void ticketsGrowEvenIfTheClockIsSetBack() {
        assertThat(List.of(queues.newTicket(100), queues.newTicket(100), queues.newTicket(5)))
                .containsExactly(100L, 101L, 102L);
    }

    @Test
    void aGrantWakesTheFirstWaiterSoThatItCanJoinAgain() {
        isFirst(1);
        isFirst(2);
        queues.onGranted(LOCK);
        assertThat(woken).containsExactly(1L);
        assertThat(List.of(isFirst(2), isFirst(1), isFirst(2))).containsExactly(true, true, false);
    }

    @Test
    void aGrantEndsAllTurns() {
        isFirst(2);
        queues.beginTurn(LOCK, 2, NODE, 0);
        isFirst(1);
        queues.onGranted(LOCK);
        assertThat(queues.isEmpty()).isTrue();
        assertThat(queues.hasWaiters(LOCK)).isFalse();
    }

    @Test
    void ignoresTheEndOfARequestThatAnotherNodeHasReplaced() {
        queues.join(LOCK, 1, OTHER_NODE, 0);
        isFirst(1);
        queues.leave(LOCK, 1, OTHER_NODE);
        assertThat(isFirst(2)).isFalse();
        queues.leave(LOCK, 1, NODE);
        assertThat(woken).containsExactly(2L);
    }

    @Test
    void doesNotHoldBackWaitersBeyondItsBound() {
        for (int ticket = 1; ticket <= LockQueues.MAX_WAITERS; ticket++) {
            isFirst(ticket);
        }
        assertThat(queues.join(LOCK, 100_000, NODE, 0)).isEqualTo(new QueuePlace(0, true));
        assertThat(queues.join(LOCK, 2, NODE, 1)).isEqualTo(new QueuePlace(2, false));

        queues.expire(LockQueues.PLACE_MILLIS);
        assertThat(woken).containsExactly(2L);
        assertThat(queues.join(LOCK, 100_000, NODE, 0)).isEqualTo(new QueuePlace(100_000, false));
    }
}
