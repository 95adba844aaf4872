package io.gramme.client;

import static io.gramme.client.StrongResponses.absent;
import static io.gramme.client.StrongResponses.advance;
import static io.gramme.client.StrongResponses.delayed;
import static io.gramme.client.StrongResponses.failed;
import static io.gramme.client.StrongResponses.failure;
import static io.gramme.client.StrongResponses.problem;
import static io.gramme.client.StrongResponses.result;
import static io.gramme.client.StrongResponses.sentIdentities;
import static io.gramme.client.StrongResponses.tooLate;
import static io.gramme.client.StrongResponses.value;
import static io.gramme.client.StrongResponses.written;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.VirtualWire.ScriptedResult;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Acquiring a lock, and the validity and renewal of its lease, on virtual time. */
class LocksTest {
    private static final Duration TTL = Duration.ofSeconds(3);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ScriptedResult LOCK_HELD = failed(409, "lock-held", "none");
    private static final ScriptedResult LOCK_LOST = failed(409, "lock-lost", "none");
    private static final String ACQUIRE = "POST /v1/locks/jobs/a?ttl=3000ms";
    private static final String RENEW = "PUT /v1/locks/jobs/a?token=7&ttl=3000ms";
    private static final String RELEASE = "DELETE /v1/locks/jobs/a?token=7";
    private static final String READ = "GET /v1/locks/jobs/a";

    private final ScriptedCluster cluster = new ScriptedCluster(
            builder -> builder.requestTimeout(MINUTE).attemptTimeout(MINUTE).maxAttempts(1));
    private final AsyncLocks locks = cluster.client.locks("jobs").async();
    private final AtomicInteger lostCount = new AtomicInteger();

    private static ScriptedResult granted(long token) {
        return value(
                token,
                "{\"name\":\"a\",\"owner\":\"ann\",\"token\":\"" + token + "\",\"expires\":\"2027-01-01T00:00:00Z\"}");
    }

    private void respond(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
    }

    private Lease acquire(Duration wait) {
        return result(cluster, locks.acquire("a", TTL, wait)).onLost(lostCount::incrementAndGet);
    }

    private List<Long> sendOffsetsMillis() {
        long firstMillis = cluster.wire.dataRequests().get(0).atMillis();
        return cluster.wire.dataRequests().stream()
                .map(sent -> sent.atMillis() - firstMillis)
                .toList();
    }

    @Test
    void renewsEveryThirdOfTheTtlUntilItIsReleased() {
        respond(delayed(300, granted(7)), granted(7), granted(7), granted(7), written(9));
        Lease lease = acquire(Duration.ZERO);
        advance(cluster, 3200);
        assertThat(lease.isValid()).isTrue();

        CompletableFuture<Boolean> released = lease.release();
        assertThat(lease.isValid()).isFalse();
        assertThat(result(cluster, released)).isTrue();
        lease.close();

        assertThat(cluster.requests()).containsExactly(ACQUIRE, RENEW, RENEW, RENEW, RELEASE);
        assertThat(sendOffsetsMillis()).containsExactly(0L, 1000L, 2000L, 3000L, 3500L);
        assertThat(cluster.wire.pendingTimers()).isZero();
        assertThat(lostCount).hasValue(0);
    }

    @Test
    void countsTheTtlFromBeforeTheAcquire() {
        respond(delayed(2000, granted(7)), ScriptedResult.silence());
        Lease lease = acquire(Duration.ZERO);
        advance(cluster, 999);
        assertThat(lease.isValid()).isTrue();
        advance(cluster, 1);
        assertThat(lease.isValid()).isFalse();
        assertThat(lostCount).hasValue(1);
    }

    @Test
    void countsTheTtlFromBeforeTheRenewal() {
        respond(granted(7), delayed(1500, granted(7)), ScriptedResult.silence());
        Lease lease = acquire(Duration.ZERO);
        advance(cluster, 3998);
        assertThat(lease.isValid()).isTrue();
        advance(cluster, 1);
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void aLateRenewalDoesNotReviveALease() {
        respond(granted(7), delayed(2500, granted(7)), written(9));
        Lease lease = acquire(Duration.ZERO);
        advance(cluster, 3600);
        assertThat(lease.isValid()).isFalse();
        lease.onLost(lostCount::incrementAndGet);
        assertThat(lostCount).hasValue(2);

        result(cluster, lease.release());
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RENEW, RELEASE);
    }

    @Test
    void aLeaseThatEndsDuringAPauseIsInvalidBeforeAnyTimerRuns() {
        respond(granted(7), delayed(500, granted(7)), ScriptedResult.silence());
        Lease lease = acquire(Duration.ZERO);
        advance(cluster, 1100);
        cluster.wire.jumpClock(Duration.ofSeconds(2));
        assertThat(lease.isValid()).isFalse();

        advance(cluster, 1);
        assertThat(lease.isValid()).as("after the response to the renewal").isFalse();
        assertThat(lostCount).hasValue(1);
    }

    @Test
    void survivesFailedRenewalsButNotABrokenLock() {
        respond(
                granted(7),
                failed(503, "no-majority", "unknown"),
                ScriptedResult.reset(1),
                granted(7),
                granted(7),
                granted(7),
                LOCK_LOST,
                LOCK_LOST);
        Lease lease = acquire(Duration.ZERO);
        advance(cluster, 3500);
        assertThat(lease.isValid()).isTrue();
        advance(cluster, 1000);
        assertThat(lease.isValid()).isFalse();
        assertThat(lostCount).hasValue(1);
        assertThat(result(cluster, lease.release())).isFalse();
    }

    @Test
    void renewsWhileTheCallbackExecutorIsBlocked() {
        List<Runnable> callbacks = new ArrayList<>();
        ScriptedCluster blockedCluster = new ScriptedCluster(builder -> builder.executor(callbacks::add));
        blockedCluster.responses.addAll(Collections.nCopies(6, granted(7)));
        CompletableFuture<Lease> lease =
                blockedCluster.client.locks("jobs").async().acquire("a", TTL, Duration.ZERO);
        advance(blockedCluster, 10);
        callbacks.remove(0).run();
        advance(blockedCluster, 5000);
        assertThat(lease.join().isValid()).isTrue();
    }

    @Test
    void releasesALeaseThatHasExpiredWhenItArrives() {
        respond(delayed(3000, granted(7)), written(9));
        assertThat(failure(cluster, locks.acquire("a", TTL, Duration.ZERO)))
                .isInstanceOf(QuorumTimeoutException.class)
                .hasMessageContainingAll("use a longer TTL", "outcome UNKNOWN");
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RELEASE);
    }

    @Test
    void waitsWithAWatchInAClusterWithoutQueuesAndThenRestartsTheTtl() {
        respond(granted(5), granted(5), delayed(4000, granted(6)), delayed(4000, absent()), granted(7));
        assertThat(acquire(MINUTE).isValid()).isTrue();
        assertThat(cluster.requests()).containsExactly(READ, READ, READ, READ, ACQUIRE);
        assertThat(cluster.request(2).headers()).containsKey("Prefer").containsEntry("If-None-Match", "\"e5\"");
    }

    @Test
    void joinsTheQueueBeforeItsFirstAttemptAndKeepsItsTicket() {
        respond(otherWaitersTurn(), delayed(5000, otherWaitersTurn()), absent(), LOCK_HELD, absent(), granted(7));
        assertThat(acquire(MINUTE).isValid()).isTrue();
        assertThat(cluster.requests()).containsExactly(READ, READ, READ, ACQUIRE, READ, ACQUIRE);
        assertThat(cluster.wire.dataRequests())
                .extracting(sent -> sent.request().headers().get("Prefer"))
                .containsExactly("queue", "wait=5, queue=42", "wait=5, queue=42", null, "wait=5, queue=42", null);
        assertThat(sentIdentities(cluster)).doesNotHaveDuplicates();
    }

    private static ScriptedResult otherWaitersTurn() {
        return ScriptedResult.response(
                1, 409, Map.of("preference-applied", "queue=42, wait=5"), problem("lock-held", "none"));
    }

    @Test
    void triesOnceMoreWhenTheWaitIsOver() {
        respond(granted(5), granted(5), ScriptedResult.silence(), LOCK_HELD, LOCK_HELD);
        assertThat(failure(cluster, locks.acquire("a", TTL, Duration.ofSeconds(5))))
                .isInstanceOf(LockHeldException.class);
        assertThat(sendOffsetsMillis()).endsWith(5000L);
        assertThat(result(cluster, locks.tryAcquire("a", TTL))).isEmpty();
    }

    @Test
    void repeatsAnAcquireWithAnUnknownOutcomeAndKeepsItsStart() {
        respond(absent(), ScriptedResult.reset(2000), granted(7), ScriptedResult.silence());
        Lease lease = acquire(MINUTE);
        assertThat(sentIdentities(cluster)).containsExactly("id-1 1", "id-1 1 repeat");
        advance(cluster, 1000);
        assertThat(lease.isValid()).isFalse();
    }

    @Test
    void continuesWithANewChangeIfARepeatIsTooLate() {
        respond(absent(), ScriptedResult.reset(1), tooLate(40, "unknown"), granted(47));
        assertThat(acquire(MINUTE).token()).isEqualTo(47);
        assertThat(sentIdentities(cluster)).containsExactly("id-1 1", "id-1 1 repeat", "id-2 40");
    }

    @Test
    void reportsAnUnknownOutcomeIfTheHolderMayBeItsOwnAbandonedChange() {
        respond(
                absent(),
                ScriptedResult.reset(1),
                tooLate(40, "unknown"),
                LOCK_HELD,
                ScriptedResult.silence(),
                LOCK_HELD);
        assertThat(failure(cluster, locks.acquire("a", TTL, Duration.ofSeconds(5))))
                .isInstanceOfSatisfying(
                        LockHeldException.class, e -> assertThat(e.outcome()).isEqualTo(Outcome.UNKNOWN));
    }

    @Test
    void needsReadPermissionOnlyIfTheLockIsHeld() {
        ScriptedResult forbidden = failed(403, "forbidden", "none");
        respond(forbidden, LOCK_HELD, forbidden);
        assertThat(failure(cluster, locks.acquire("a", TTL, MINUTE))).isInstanceOf(AuthException.class);
        respond(forbidden, granted(7));
        assertThat(acquire(MINUTE).isValid()).isTrue();
    }

    @Test
    void keepsTryingIfItsFirstReadFindsNoMajority() {
        respond(failed(503, "no-majority", "none"), granted(7));
        assertThat(acquire(MINUTE).isValid()).isTrue();
    }

    @Test
    void releasesALockThatIsGrantedAfterTheCallWasCancelled() {
        respond(absent(), granted(7), written(9));
        locks.acquire("a", TTL, MINUTE).cancel(false);
        advance(cluster, 5000);
        assertThat(cluster.requests()).containsExactly(READ, ACQUIRE, RELEASE);
    }

    @Test
    void completesAReleaseThatWasCancelled() {
        respond(granted(7), ScriptedResult.refused(), written(9));
        acquire(Duration.ZERO).release().cancel(true);
        advance(cluster, 1000);
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RELEASE, RELEASE);
    }

    @Test
    void sendsANewRequestAfterAFailedRelease() {
        respond(granted(7), ScriptedResult.refused(), written(9));
        Lease lease = acquire(Duration.ZERO);
        assertThat(failure(cluster, lease.release())).isInstanceOf(TransportException.class);

        assertThat(result(cluster, lease.release())).isTrue();
        advance(cluster, 10_000);
        lease.close();
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RELEASE, RELEASE);
    }

    @Test
    void retriesAFailedReleaseInTheBackground() {
        respond(granted(7), ScriptedResult.refused(), failed(503, "no-majority", "unknown"), written(9));
        Lease lease = acquire(Duration.ZERO);
        failure(cluster, lease.release());
        advance(cluster, 10_000);

        assertThat(cluster.requests()).containsExactly(ACQUIRE, RELEASE, RELEASE, RELEASE);
        assertThat(result(cluster, lease.release())).isTrue();
    }

    @Test
    void stopsRetryingAReleaseThatIsRejectedOrWhoseLockHasExpired() {
        respond(granted(7), failed(401, "unauthorized", "none"));
        failure(cluster, acquire(Duration.ZERO).release());
        advance(cluster, 10_000);
        assertThat(cluster.requests()).containsExactly(ACQUIRE, RELEASE);

        respond(granted(7));
        cluster.responses.addAll(Collections.nCopies(100, failed(503, "no-majority", "none")));
        failure(cluster, acquire(Duration.ZERO).release());
        advance(cluster, 6_100);
        int sent = cluster.requests().size();
        advance(cluster, 60_000);
        assertThat(cluster.requests()).hasSize(sent).hasSizeGreaterThan(5);
    }

    @Test
    void closingTheClientLosesLeasesAndEndsWaits() {
        respond(granted(7), granted(7), ScriptedResult.silence());
        Lease lease = acquire(Duration.ZERO);
        CompletableFuture<Lease> waiting = locks.acquire("a", TTL, MINUTE);
        advance(cluster, 10);
        cluster.client.close();
        assertThat(lease.isValid()).isFalse();
        assertThat(lostCount).hasValue(1);
        assertThat(failure(cluster, waiting)).hasMessageContaining("the client is closed");
        lease.close();
    }

    @Test
    void breaksOnlyTheLeaseThatItHasRead() {
        respond(granted(7), written(9));
        assertThat(result(cluster, locks.breakLock("a")))
                .contains(new LockHolder("a", "ann", 7, Instant.parse("2027-01-01T00:00:00Z")));
        assertThat(cluster.requests()).containsExactly(READ, RELEASE);

        respond(granted(7), LOCK_LOST, absent());
        assertThat(result(cluster, locks.breakLock("a"))).isEmpty();
        assertThat(result(cluster, locks.breakLock("a"))).isEmpty();
    }

    @Test
    void rejectsInvalidArguments() {
        assertThatThrownBy(() -> locks.acquire("a", Duration.ofMillis(999), MINUTE))
                .hasMessageContaining("1 second to 24 hours");
        assertThatThrownBy(() -> locks.acquire("a", Duration.ofHours(25), MINUTE))
                .hasMessageContaining("PT25H");
        assertThatThrownBy(() -> locks.acquire("a", TTL, MINUTE.negated())).hasMessageContaining("Duration.ZERO");
        assertThatThrownBy(() -> cluster.client.locks("jobs").withOwner("é".repeat(128)))
                .hasMessageContaining("not 256");
    }
}
