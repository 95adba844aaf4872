package io.gramme.node.app;

import static io.gramme.node.replication.coordinator.StrongCommand.acquire;
import static io.gramme.node.replication.coordinator.StrongCommand.renew;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Leases while the cluster's time jumps. */
class LeaseClocksSimTest {
    private static final long TTL_MILLIS = 60_000;
    private static final Duration HOUR = Duration.ofHours(1);

    private final StrongScene scene = StrongScene.three(StrongScene.PURGING);
    private final StrongNode a = scene.a;
    private final StrongNode b = scene.b;
    private final StrongNode c = scene.c;

    private void runSeconds(int seconds) {
        scene.run(Duration.ofSeconds(seconds));
    }

    private void assertHeld() {
        assertThat(b.get()).isEqualTo("holder");
        assertThat(a.refuse(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
    }

    /** Of two known clocks the slower one counts, so the time jumps forward when the third node returns. */
    @Test
    void oneSlowClockDoesNotShortenALease() {
        c.kill();
        b.process().clock.stepWall(-HOUR.toMillis());
        a.restart();
        runSeconds(30);
        a.apply(acquire("holder", TTL_MILLIS));

        c.start();
        runSeconds(59);
        assertHeld();

        runSeconds(5);
        a.apply(acquire("rival", TTL_MILLIS));
    }

    @Test
    void thePurgeRemovesALeaseOnlyAfterItsDuration() {
        a.apply(acquire("holder", 4 * TTL_MILLIS));
        scene.stepClocks(HOUR);

        runSeconds(239);

        assertThat(a.storedValue()).isEqualTo("holder");
        scene.untilPurged(a, b, c);
    }

    @Test
    void aShortRenewalAfterAJumpKeepsTheRestOfTheLease() {
        long token = a.apply(acquire("holder", TTL_MILLIS)).number();
        scene.stepClocks(HOUR);
        runSeconds(10);

        a.apply(renew(token, 1_000));

        runSeconds(49);
        assertHeld();
        runSeconds(5);
        a.apply(acquire("rival", TTL_MILLIS));
    }

    @Test
    void aRestartedProposerCountsTheLeaseFromItsStart() {
        a.apply(acquire("holder", TTL_MILLIS));
        a.restart();
        scene.stepClocks(HOUR);

        runSeconds(59);
        assertHeld();

        runSeconds(10);
        a.apply(acquire("rival", TTL_MILLIS));
    }

    @Test
    void aProposerThatMissedTheGrantCountsTheLeaseFromItsFirstRead() {
        runSeconds(70);
        scene.stopRepair();
        scene.without(a, () -> b.apply(acquire("holder", TTL_MILLIS)));
        scene.stepClocks(HOUR);
        runSeconds(10);

        assertThat(a.refuse(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
    }

    @Test
    void anAbandonedLockBecomesFreeAfterTheClocksAreSetBack() {
        a.apply(acquire("holder", TTL_MILLIS));
        scene.stepClocks(HOUR.negated());

        runSeconds(125);
        assertHeld();

        runSeconds(2);
        a.apply(acquire("rival", TTL_MILLIS));
    }
}
