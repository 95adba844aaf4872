package io.gramme.node.replication.strong;

import static io.gramme.node.replication.coordinator.StrongCommand.acquire;
import static io.gramme.node.replication.coordinator.StrongCommand.renew;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Leases while the cluster's time jumps. */
class LeaseClocksSimTest {
    private static final long TTL_MILLIS = 60_000;
    private static final Duration HOUR = Duration.ofHours(1);

    private final StrongFixture fixture = StrongFixture.withThreeNodes(StrongFixture.FAST_PURGE);
    private final StrongNode a = fixture.a;
    private final StrongNode b = fixture.b;
    private final StrongNode c = fixture.c;

    private void runSeconds(int seconds) {
        fixture.run(Duration.ofSeconds(seconds));
    }

    private void assertLockHeld() {
        assertThat(b.get()).isEqualTo("holder");
        assertThat(a.expectRefusal(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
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
        assertLockHeld();

        runSeconds(5);
        a.apply(acquire("rival", TTL_MILLIS));
    }

    @Test
    void thePurgeRemovesALeaseOnlyAfterItsDuration() {
        a.apply(acquire("holder", 4 * TTL_MILLIS));
        fixture.stepClocks(HOUR);

        runSeconds(239);

        assertThat(a.storedValue()).isEqualTo("holder");
        fixture.awaitPurged(a, b, c);
    }

    @Test
    void aShortRenewalAfterAJumpKeepsTheRestOfTheLease() {
        long token = a.apply(acquire("holder", TTL_MILLIS)).sumOrToken();
        fixture.stepClocks(HOUR);
        runSeconds(10);

        a.apply(renew(token, 1_000));

        runSeconds(49);
        assertLockHeld();
        runSeconds(5);
        a.apply(acquire("rival", TTL_MILLIS));
    }

    @Test
    void aRestartedProposerCountsTheLeaseFromItsStart() {
        a.apply(acquire("holder", TTL_MILLIS));
        a.restart();
        fixture.stepClocks(HOUR);

        runSeconds(59);
        assertLockHeld();

        runSeconds(10);
        a.apply(acquire("rival", TTL_MILLIS));
    }

    @Test
    void aProposerThatMissedTheGrantCountsTheLeaseFromItsFirstRead() {
        runSeconds(70);
        fixture.stopRepair();
        fixture.runWithout(a, () -> b.apply(acquire("holder", TTL_MILLIS)));
        fixture.stepClocks(HOUR);
        runSeconds(10);

        assertThat(a.expectRefusal(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
    }

    @Test
    void anAbandonedLockBecomesFreeAfterTheClocksAreSetBack() {
        a.apply(acquire("holder", TTL_MILLIS));
        fixture.stepClocks(HOUR.negated());

        runSeconds(125);
        assertLockHeld();

        runSeconds(2);
        a.apply(acquire("rival", TTL_MILLIS));
    }
}
