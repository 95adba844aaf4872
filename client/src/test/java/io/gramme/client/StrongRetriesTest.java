package io.gramme.client;

import static io.gramme.client.StrongResponses.absent;
import static io.gramme.client.StrongResponses.advance;
import static io.gramme.client.StrongResponses.delayed;
import static io.gramme.client.StrongResponses.failed;
import static io.gramme.client.StrongResponses.failure;
import static io.gramme.client.StrongResponses.preconditionFailed;
import static io.gramme.client.StrongResponses.result;
import static io.gramme.client.StrongResponses.sentIdentities;
import static io.gramme.client.StrongResponses.tooLate;
import static io.gramme.client.StrongResponses.value;
import static io.gramme.client.StrongResponses.written;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.client.VirtualWire.ScriptedResult;
import io.gramme.client.VirtualWire.SentRequest;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A change of a strong key is applied at most once, and a failure never claims more than its responses prove. */
class StrongRetriesTest {
    private static final StrongOptions OWN_ID = StrongOptions.defaults().withRequestId("mine");

    private final ScriptedCluster cluster = new ScriptedCluster();
    private final AsyncStrongBucket<String, String> bucket =
            cluster.client.strongBucket("b", Codec.utf8(), Codec.utf8()).async();

    private void respond(ScriptedResult... script) {
        cluster.responses.addAll(List.of(script));
    }

    private void assertFails(CompletableFuture<?> call, String type, Outcome outcome) {
        assertThat(failure(cluster, call)).isInstanceOfSatisfying(GrammeException.class, failure -> {
            assertThat(failure.failure().type()).isEqualTo(type);
            assertThat(failure.outcome()).isEqualTo(outcome);
        });
    }

    @Test
    void marksOnlyAttemptsThatFollowAnUnknownOutcomeAsRepeats() {
        respond(
                ScriptedResult.refused(),
                failed(503, "no-majority", "none"),
                failed(503, "no-majority", "unknown"),
                failed(503, "overloaded", "none"),
                written(5));
        assertThat(result(cluster, bucket.put("k", "v")).version()).isEqualTo(5);
        assertThat(sentIdentities(cluster))
                .containsExactly("id-1 1", "id-1 1", "id-1 1", "id-1 1 repeat", "id-1 1 repeat");
    }

    @Test
    void keepsSinceWhileOtherCallsSeeNewerVersions() {
        respond(value(7, "v"), ScriptedResult.reset(100), written(90), written(91));
        result(cluster, bucket.get("other"));
        CompletableFuture<?> slow = bucket.put("k", "v");
        result(cluster, bucket.put("other", "v"));
        result(cluster, slow);
        assertThat(sentIdentities(cluster)).containsExactly("id-1 7", "id-2 7", "id-1 7 repeat");
    }

    @Test
    void startsOverAfterTooLateWithTheNodesVersionEvenIfItIsLower() {
        ScriptedCluster singleAttempt = new ScriptedCluster(
                builder -> builder.maxAttempts(1), written(900), tooLate(40, "none"), written(41), written(42));
        AsyncStrongBucket<String, String> strongBucket = singleAttempt
                .client
                .strongBucket("b", Codec.utf8(), Codec.utf8())
                .async();
        for (int i = 0; i < 3; i++) {
            result(singleAttempt, strongBucket.put("k", "v"));
        }
        assertThat(sentIdentities(singleAttempt)).containsExactly("id-1 1", "id-2 900", "id-2 40", "id-3 41");
        assertThat(singleAttempt.listenerEvents).containsExactly("strong-put ok", "strong-put ok", "strong-put ok");
    }

    @Test
    void limitsRestarts() {
        cluster.responses.addAll(Collections.nCopies(StrongChange.MAX_RESTARTS + 1, tooLate(40, "none")));
        assertFails(bucket.add("k", 1), "too-late", Outcome.NONE);
        assertThat(cluster.responses).isEmpty();
    }

    @Test
    void restartsShareTheRequestTimeout() {
        respond(delayed(900, tooLate(40, "none")), delayed(900, tooLate(50, "none")), delayed(900, written(60)));
        assertFails(bucket.put("k", "v"), "no-answer", Outcome.UNKNOWN);
    }

    @Test
    void neverStartsOverAfterAnUnknownOutcome() {
        respond(tooLate(40, "unknown"));
        assertFails(bucket.add("k", 1), "too-late", Outcome.UNKNOWN);
        respond(ScriptedResult.reset(1), tooLate(50, "none"));
        assertFails(bucket.add("k", 1), "too-late", Outcome.UNKNOWN);
    }

    @Test
    void theRefusalOfARepeatIsFinalForAllAttempts() {
        respond(ScriptedResult.reset(1), preconditionFailed());
        assertFails(bucket.create("k", "v"), "precondition-failed", Outcome.NONE);
        respond(ScriptedResult.silence(), failed(412, "fenced", "none"));
        assertFails(bucket.put("k", "v"), "fenced", Outcome.NONE);
    }

    @Test
    void anyOtherFailureAfterAnUnknownAttemptIsUnknown() {
        respond(ScriptedResult.reset(1), failed(401, "unauthorized", "none"));
        assertFails(bucket.put("k", "v"), "unauthorized", Outcome.UNKNOWN);
        respond(ScriptedResult.reset(1), failed(409, "strong-disabled", "none"));
        assertFails(bucket.put("k", "v"), "strong-disabled", Outcome.UNKNOWN);
        respond(ScriptedResult.reset(1));
        cluster.responses.addAll(Collections.nCopies(7, failed(503, "no-majority", "none")));
        assertFails(bucket.put("k", "v"), "no-majority", Outcome.UNKNOWN);
    }

    @Test
    void ignoresTheRefusalOfAFirstAttemptOnceASecondHasBegun() {
        respond(delayed(1100, preconditionFailed()), ScriptedResult.silence(), written(5));
        assertThat(result(cluster, bucket.create("k", "v")).version()).isEqualTo(5);
        assertThat(sentIdentities(cluster)).containsExactly("id-1 1", "id-1 1 repeat", "id-1 1 repeat");
    }

    @Test
    void anIgnoredRefusalThatCannotBeConfirmedIsUnknown() {
        respond(delayed(1100, preconditionFailed()), ScriptedResult.silence(), failed(403, "forbidden", "none"));
        assertFails(bucket.create("k", "v"), "forbidden", Outcome.UNKNOWN);
    }

    @Test
    void closingTheClientBeforeTheConfirmationIsUnknown() {
        List<Runnable> callbacks = new ArrayList<>();
        respond(delayed(1100, preconditionFailed()), ScriptedResult.silence());
        CompletableFuture<?> create = bucket.on(callbacks::add).create("k", "v");
        advance(cluster, 1200);
        cluster.client.close();
        while (!callbacks.isEmpty()) {
            callbacks.remove(0).run();
        }
        assertFails(create, "no-answer", Outcome.UNKNOWN);
    }

    @Test
    void keepsSinceIfAFirstAttemptIsTooLateWhileASecondIsInFlight() {
        respond(delayed(1100, tooLate(40, "none")), ScriptedResult.silence(), value(5, "3"));
        assertThat(result(cluster, bucket.add("k", 3))).isEqualTo(3);
        assertThat(sentIdentities(cluster)).containsExactly("id-1 1", "id-1 1 repeat", "id-1 1 repeat");
    }

    @Test
    void confirmsARefusalIfAnotherProcessMayHaveUsedTheId() {
        respond(tooLate(40, "none"), preconditionFailed(), preconditionFailed());
        assertFails(bucket.create("k", "v", OWN_ID), "precondition-failed", Outcome.NONE);
        assertThat(sentIdentities(cluster)).containsExactly("mine 1", "mine 40", "mine 40 repeat");
    }

    @Test
    void aLaterCallWithTheSameIdIsARepeatWithTheFirstSince() {
        respond(
                failed(500, "internal", "unknown"),
                written(80),
                failed(403, "forbidden", "none"),
                tooLate(90, "unknown"),
                value(95, "1"));
        assertFails(bucket.add("k", 1, OWN_ID), "internal", Outcome.UNKNOWN);
        result(cluster, bucket.put("other", "v"));
        assertFails(bucket.add("k", 1, OWN_ID), "forbidden", Outcome.UNKNOWN);
        assertFails(bucket.add("k", 1, OWN_ID), "too-late", Outcome.UNKNOWN);
        result(cluster, bucket.add("other", 1, OWN_ID));
        assertThat(sentIdentities(cluster))
                .containsExactly("mine 1", "id-1 1", "mine 1 repeat", "mine 1 repeat", "mine 90");
    }

    @Test
    void remembersAnIdAfterASuccessButNotAfterAFailureWithoutEffect() {
        respond(failed(403, "forbidden", "none"), written(80), written(80));
        assertFails(bucket.put("k", "v", OWN_ID), "forbidden", Outcome.NONE);
        result(cluster, bucket.put("k", "v", OWN_ID));
        result(cluster, bucket.put("k", "v", OWN_ID));
        assertThat(sentIdentities(cluster)).containsExactly("mine 1", "mine 1", "mine 1 repeat");
    }

    @Test
    void forgetsTheOldestIdAtTheLimit() {
        SinceVersions versions = new SinceVersions(() -> 0);
        Key key = Key.of("b", "k");
        for (int i = 0; i <= SinceVersions.MAX_CLAIMS; i++) {
            versions.claim(key, "id" + i);
        }
        assertThat(versions.claim(key, "id1").isJoined()).isTrue();
        assertThat(versions.claim(key, "id0").isJoined()).isFalse();
    }

    @Test
    void aCallThatOverlapsAnotherWithTheSameIdIsARepeatWithTheFirstSince() {
        respond(delayed(500, value(5, "1")), written(80), tooLate(90, "none"));
        CompletableFuture<Long> first = bucket.add("k", 1, OWN_ID);
        result(cluster, bucket.put("other", "v"));
        assertFails(bucket.add("k", 1, OWN_ID), "too-late", Outcome.UNKNOWN);
        assertThat(result(cluster, first)).isEqualTo(1);
        assertThat(sentIdentities(cluster)).containsExactly("mine 1", "id-1 1", "mine 1 repeat");
    }

    @Test
    void aCallDoesNotStartOverOnceAnotherWithTheSameIdHasBegun() {
        respond(delayed(500, tooLate(90, "none")), value(5, "1"), tooLate(90, "unknown"));
        CompletableFuture<Long> first = bucket.add("k", 1, OWN_ID);
        result(cluster, bucket.add("k", 1, OWN_ID));
        assertFails(first, "too-late", Outcome.UNKNOWN);
        assertThat(sentIdentities(cluster)).containsExactly("mine 1", "mine 1 repeat", "mine 1 repeat");
    }

    @Test
    void aFailureWithoutEffectIsUnknownOnceAnotherCallWithTheSameIdHasBegun() {
        respond(delayed(500, failed(403, "forbidden", "none")), value(5, "1"), value(5, "1"));
        CompletableFuture<Long> first = bucket.add("k", 1, OWN_ID);
        result(cluster, bucket.add("k", 1, OWN_ID));
        assertFails(first, "forbidden", Outcome.UNKNOWN);
        result(cluster, bucket.add("k", 1, OWN_ID));
        assertThat(sentIdentities(cluster)).containsExactly("mine 1", "mine 1 repeat", "mine 1 repeat");
    }

    @Test
    void derivesSinceFromTheClockUntilANodeReportsALowerVersion() {
        respond(written(5), tooLate(40, "none"), written(41), written(42));
        cluster.wire.wallMillis = 5_001;
        result(cluster, bucket.put("k", "v"));
        cluster.wire.wallMillis = 5_002;
        result(cluster, bucket.put("k", "v"));
        result(cluster, bucket.put("k", "v"));
        assertThat(sentIdentities(cluster)).containsExactly("id-1 65536", "id-2 131072", "id-2 40", "id-3 41");
    }

    @Test
    void routesToTheOwnerThatThePartitionSelectsAndFailsOverWithoutAPause() {
        respond(absent());
        result(cluster, bucket.get("learn the ring"));
        advance(cluster, 10);
        for (int i = 0; i < 20; i++) {
            respond(absent(), written(1));
            result(cluster, bucket.get("k" + i));
            result(cluster, bucket.put("k" + i, "v"));
            assertThat(lastTwoRequests())
                    .extracting(sent -> sent.node().getPort())
                    .containsOnly(proposerPort("k" + i, 0));
        }

        respond(ScriptedResult.reset(5), written(2));
        result(cluster, bucket.put("k", "v"));
        assertThat(lastTwoRequests())
                .extracting(sent -> sent.node().getPort())
                .containsExactly(proposerPort("k", 0), proposerPort("k", 1));
        assertThat(lastTwoRequests().get(1).atMillis()
                        - lastTwoRequests().get(0).atMillis())
                .isEqualTo(5);
    }

    private static int proposerPort(String key, int rank) {
        return 7072 + (new Partitions(16).of(Key.of("b", key)) + rank) % 2;
    }

    private List<SentRequest> lastTwoRequests() {
        List<SentRequest> requests = cluster.wire.dataRequests();
        return requests.subList(requests.size() - 2, requests.size());
    }
}
