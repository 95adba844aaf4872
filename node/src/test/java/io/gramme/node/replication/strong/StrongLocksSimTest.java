package io.gramme.node.replication.strong;

import static io.gramme.node.replication.coordinator.StrongCommand.DELETE;
import static io.gramme.node.replication.coordinator.StrongCommand.SETTLE;
import static io.gramme.node.replication.coordinator.StrongCommand.acquire;
import static io.gramme.node.replication.coordinator.StrongCommand.release;
import static io.gramme.node.replication.coordinator.StrongCommand.renew;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.app.StrongFixture;
import io.gramme.node.app.StrongNode;
import io.gramme.node.app.StrongNode.Call;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.StrongRequest.Attempt;
import io.gramme.node.replication.coordinator.StrongResult.Applied;
import io.gramme.node.replication.coordinator.StrongResult.Refusal;
import io.gramme.node.replication.coordinator.StrongResult.Refused;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Locks while proposers stall, change or are cut off. */
class StrongLocksSimTest {
    private static final long TTL_MILLIS = 5_000;

    private final StrongFixture fixture = StrongFixture.withThreeNodes();
    private final StrongNode a = fixture.a;
    private final StrongNode b = fixture.b;
    private final StrongNode c = fixture.c;

    @Test
    void aStaleReleaseDoesNotEndANewerLease() {
        long oldToken = a.apply(acquire("first", TTL_MILLIS)).sumOrToken();
        Attempt attempt = fixture.firstAttempt(oldToken);
        Applied released = a.begin(release(oldToken), attempt).await(Applied.class);
        long newToken = b.apply(acquire("second", TTL_MILLIS)).sumOrToken();

        assertThat(c.begin(release(oldToken), StrongFixture.retryOf(attempt)).await())
                .isEqualTo(released);
        assertThat(c.expectRefusal(release(oldToken))).isEqualTo(Refusal.LOCK_LOST);

        assertThat(newToken).isGreaterThan(oldToken);
        assertThat(c.apply(renew(newToken, TTL_MILLIS)).owner()).isEqualTo("second");
    }

    @Test
    void aStalledProposerCannotEndALeaseThatWasRenewedMeanwhile() {
        long token = a.apply(acquire("holder", TTL_MILLIS)).sumOrToken();
        fixture.stopRepair();
        a.process().pause();
        for (int i = 0; i < 6; i++) {
            b.apply(renew(token, TTL_MILLIS));
            fixture.run(Duration.ofSeconds(2));
        }
        Call rival = a.begin(acquire("rival", TTL_MILLIS));
        a.process().resume();

        assertThat(rival.await(Refused.class).reason()).isEqualTo(Refusal.LOCK_HELD);
        b.apply(renew(token, TTL_MILLIS));
    }

    @Test
    void aProposerThatMissedTheRenewalsCannotEndALease() {
        long token = a.apply(acquire("holder", TTL_MILLIS)).sumOrToken();
        fixture.run(Duration.ofSeconds(4));
        fixture.runWithout(a, () -> b.apply(renew(token, 60_000)));
        fixture.run(Duration.ofSeconds(10));

        assertThat(a.expectRefusal(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
        b.apply(renew(token, TTL_MILLIS));
    }

    @Test
    void aLeaseEndsOnTimeWhileProposersKeepChanging() {
        long token = a.apply(acquire("holder", TTL_MILLIS)).sumOrToken();
        fixture.proposeLocally();
        for (StrongNode proposer : List.of(b, c, a, b, c, a, b)) {
            fixture.run(Duration.ofSeconds(1));
            proposer.read(SETTLE);
            assertThat(proposer.expectRefusal(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
        }

        fixture.run(Duration.ofMillis(1_100));

        assertThat(c.apply(acquire("rival", TTL_MILLIS)).sumOrToken()).isGreaterThan(token);
    }

    @Test
    void onlyOneSideOfAPartitionGrantsALock() {
        a.apply(DELETE);
        fixture.isolate(a);
        Call minority = a.begin(acquire("minority", 60_000));
        long token = b.apply(acquire("majority", 60_000)).sumOrToken();
        minority.await(RequestFailure.class);

        fixture.heal();
        fixture.run(Duration.ofSeconds(10));

        assertThat(a.expectRefusal(acquire("minority", 60_000))).isEqualTo(Refusal.LOCK_HELD);
        assertThat(a.apply(renew(token, TTL_MILLIS)).owner()).isEqualTo("majority");
    }

    @Test
    void oneWrongClockDoesNotEndALease() {
        a.apply(acquire("holder", 60_000));

        a.process().clock.stepWall(Duration.ofHours(1).toMillis());

        assertThat(a.expectRefusal(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
    }

    @Test
    void aNodeThatStartsWithAWrongClockDoesNotEndALease() {
        a.apply(acquire("holder", 60_000));

        a.restart();
        a.process().clock.stepWall(Duration.ofHours(1).toMillis());

        for (int i = 0; i < 100; i++) {
            assertThat(b.expectRefusal(acquire("rival", TTL_MILLIS))).isEqualTo(Refusal.LOCK_HELD);
            fixture.run(Duration.ofMillis(100));
        }
        assertThat(a.isVoting()).isTrue();
    }
}
