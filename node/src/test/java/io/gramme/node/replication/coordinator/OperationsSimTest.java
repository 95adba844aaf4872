package io.gramme.node.replication.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.ReplicaMessage;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.replication.coordinator.WriteRequest.Options;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.KeyRecord;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.storage.Header;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Requests beyond the plain get and put, over memory storage on virtual time. */
class OperationsSimTest {
    private static final Key KEY = Key.of("cart", "alice");
    private static final RequestId ID = new RequestId(11, 12);

    private final TestCluster cluster = new TestCluster(3);
    private final TestNode first = cluster.owner(KEY, 0);
    private final TestNode second = cluster.owner(KEY, 1);
    private final TestNode third = cluster.owner(KEY, 2);

    private static WriteResult put(TestNode node, String value, @Nullable CausalContext context, Options options) {
        return node.put(TestCluster.request(KEY, value, context, null, options));
    }

    private static WriteResult delete(TestNode node, @Nullable CausalContext context, boolean force) {
        Mutation delete = new Mutation.Delete(SimClock.START_MILLIS, force);
        return node.put(new WriteRequest(KEY, delete, context, null, Options.DEFAULT, "d", Deadline.after(2_000)));
    }

    private CausalContext write(TestNode node, String value, @Nullable CausalContext context) {
        return CoordinationSimTest.written(node.put(KEY, value, context)).context();
    }

    @Test
    void aRetryThroughAnotherOwnerCreatesNoSibling() {
        WriteRequest request = TestCluster.request(KEY, "v", null, ID, Options.DEFAULT);
        WriteResult.Written original = CoordinationSimTest.written(first.put(request));
        cluster.runFor(50);
        WriteResult.Written retry = CoordinationSimTest.written(second.put(request));
        assertThat(retry.dot()).isEqualTo(original.dot());
        assertThat(retry.achievedQuorum().durable()).isGreaterThanOrEqualTo(2);
        assertThat(CoordinationSimTest.values(third.get(KEY))).containsExactly("v");
    }

    /** The quorum read reveals later writes to the node, but the client's response must not cover them. */
    @Test
    void aRetryOfAConditionalWriteReturnsOnlyItsOwnVersion() {
        Options ifAbsent = new Options(null, null, new Preconditions(List.of(), true, false), false);
        WriteRequest request = TestCluster.request(KEY, "v", null, ID, ifAbsent);
        WriteResult.Written original = CoordinationSimTest.written(first.put(request));
        WriteResult.Written other = CoordinationSimTest.written(second.put(KEY, "w", null));
        cluster.runFor(50);
        WriteResult.Written retry = CoordinationSimTest.written(third.put(request));
        assertThat(retry.dot()).isEqualTo(original.dot());
        assertThat(retry.context().covers(original.dot())).isTrue();
        assertThat(retry.context().covers(other.dot())).isFalse();
    }

    @Test
    void aFailedRetryOfAStoredWriteHasAnUnknownOutcome() {
        cluster.kill(second);
        cluster.kill(third);
        Options writeQuorumOne = new Options(1, null, Preconditions.NONE, false);
        CoordinationSimTest.written(first.put(TestCluster.request(KEY, "v", null, ID, writeQuorumOne)));
        Options writeQuorumTwo = new Options(2, null, Preconditions.NONE, false);
        RequestFailure failure =
                CoordinationSimTest.failure(first.put(TestCluster.request(KEY, "v", null, ID, writeQuorumTwo)));
        assertThat(failure.reason()).isEqualTo(Reason.NOT_ENOUGH_REPLICAS);
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        RequestFailure other =
                CoordinationSimTest.failure(first.put(TestCluster.request(KEY, "w", null, null, writeQuorumTwo)));
        assertThat(other.outcome()).isEqualTo(Outcome.NONE);
    }

    @Test
    void aRetryAtAnOwnerThatMissedTheFirstAttemptIsDeduplicated() {
        WriteRequest request = TestCluster.request(KEY, "v", null, ID, Options.DEFAULT);
        cluster.network.setFault(first.id, second.id, FakeNetwork.Fault.REQUEST_LOST);
        cluster.network.setFault(first.id, third.id, FakeNetwork.Fault.REQUEST_LOST);
        RequestFailure unknown = CoordinationSimTest.failure(first.put(request));
        assertThat(unknown.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(unknown.reason()).isEqualTo(Reason.QUORUM_FAILED);
        cluster.revive(first);
        CoordinationSimTest.written(second.put(request));
        cluster.runFor(100);
        assertThat(CoordinationSimTest.values(third.get(KEY))).containsExactly("v");
    }

    @Test
    void aForwardedWriteWhoseReplyIsLostIsAppliedOnce() {
        TestCluster fiveNodes = new TestCluster(5);
        TestNode nonOwner = fiveNodes.fallback(KEY, 0);
        for (int slot = 0; slot < 3; slot++) {
            fiveNodes.network.setFault(
                    nonOwner.id,
                    fiveNodes.owner(KEY, slot).id,
                    slot == 0 ? FakeNetwork.Fault.BROKEN : FakeNetwork.Fault.NONE);
        }
        CoordinationSimTest.written(nonOwner.put(KEY, "v", null));
        fiveNodes.runFor(200);
        assertThat(CoordinationSimTest.values(fiveNodes.owner(KEY, 1).get(KEY))).containsExactly("v");
    }

    /** The owners are cut off, not dead: requests are lost, so waiting for each would only time out. */
    @Test
    void aFallbackDoesNotWaitForOwnersThatAreConsideredDead() {
        TestCluster sixNodes = new TestCluster(6);
        TestNode writer = sixNodes.fallback(KEY, 0);
        for (int slot = 0; slot < 3; slot++) {
            TestNode owner = sixNodes.owner(KEY, slot);
            sixNodes.nodes()
                    .forEach(other -> sixNodes.network.setFault(other.id, owner.id, FakeNetwork.Fault.REQUEST_LOST));
            sixNodes.nodes().forEach(other -> other.setLiveness(owner, false));
        }
        assertThat(CoordinationSimTest.written(writer.put(KEY, "v", null))
                        .achievedQuorum()
                        .hinted())
                .isEqualTo(2);
    }

    /** One owner is known to be down and two stop responding during the write. Two fallbacks fill two slots. */
    @Test
    void twoFallbacksFormTheQuorumHoweverTheOwnersFail() {
        TestCluster fiveNodes = new TestCluster(5);
        TestNode writer = fiveNodes.fallback(KEY, 0);
        for (int slot = 0; slot < 3; slot++) {
            TestNode owner = fiveNodes.owner(KEY, slot);
            fiveNodes.nodes().forEach(other -> other.setLiveness(owner, false));
            FakeNetwork.Fault fault = slot == 0 ? FakeNetwork.Fault.UNREACHABLE : FakeNetwork.Fault.REQUEST_LOST;
            fiveNodes.nodes().forEach(other -> fiveNodes.network.setFault(other.id, owner.id, fault));
        }
        writer.put(KEY, "first", null);
        assertThat(CoordinationSimTest.written(writer.put(KEY, "second", null))
                        .achievedQuorum()
                        .hinted())
                .isEqualTo(2);
    }

    @Test
    void timesOutWithinATickOfTheDeadlineWithAnUnknownOutcome() {
        for (TestNode other : List.of(second, third)) {
            cluster.network.setFault(first.id, other.id, FakeNetwork.Fault.REPLY_LOST);
        }
        long startNanos = cluster.loop.nowNanos();
        WriteRequest request = new WriteRequest(
                KEY,
                TestCluster.request(KEY, "v", null, null, Options.DEFAULT).mutation(),
                null,
                null,
                Options.DEFAULT,
                "w",
                Deadline.after(300));
        RequestFailure failure = CoordinationSimTest.failure(first.put(request));
        assertThat(failure.outcome()).isEqualTo(Outcome.UNKNOWN);
        assertThat(cluster.loop.nowNanos() - startNanos).isLessThanOrEqualTo(320_000_000L);
        assertThat(second.localRecord(KEY)).as("the write was stored").isNotNull();
    }

    @Test
    void aDeleteRequiresAContextAndLeavesATombstoneThatReadsAsNotFound() {
        CausalContext context = write(first, "v", null);
        assertThat(CoordinationSimTest.failure(delete(first, null, false)).reason())
                .isEqualTo(Reason.CONTEXT_REQUIRED);
        CoordinationSimTest.written(delete(second, context, false));
        ReadResult.NotFound notFound = (ReadResult.NotFound) third.get(KEY);
        assertThat(Objects.requireNonNull(notFound.context()).covers(context)).isTrue();
    }

    @Test
    void aForcedDeleteRemovesExactlyTheVersionsReadAndNoneIfTheReadFails() {
        write(first, "a", null);
        write(second, "b", null);
        CoordinationSimTest.written(delete(third, null, true));
        assertThat(first.get(KEY)).isInstanceOf(ReadResult.NotFound.class);
        write(first, "c", null);
        cluster.kill(first);
        cluster.kill(second);
        third.setLiveness(first, false);
        RequestFailure failure = CoordinationSimTest.failure(delete(third, null, true));
        assertThat(failure.outcome()).isEqualTo(Outcome.NONE);
    }

    @Test
    void evaluatesPreconditionsAgainstAQuorum() {
        Options ifAbsent = new Options(null, null, new Preconditions(List.of(), true, false), false);
        String etag =
                CoordinationSimTest.written(put(first, "v", null, ifAbsent)).etag();
        RequestFailure alreadyExists = CoordinationSimTest.failure(put(second, "w", null, ifAbsent));
        assertThat(alreadyExists.reason()).isEqualTo(Reason.PRECONDITION_FAILED);
        assertThat(alreadyExists.etag()).isEqualTo(etag);
        assertThat(alreadyExists.outcome()).isEqualTo(Outcome.NONE);
        Options ifMatch = new Options(null, null, new Preconditions(List.of(etag), false, false), false);
        CoordinationSimTest.written(put(third, "w", null, ifMatch));
        assertThat(CoordinationSimTest.values(first.get(KEY))).containsExactly("w");
        assertThat(CoordinationSimTest.failure(put(first, "x", null, ifMatch)).reason())
                .isEqualTo(Reason.PRECONDITION_FAILED);
    }

    @Test
    void aWriteThatRejectsSiblingsReceivesTheContext() {
        Options rejectSiblings = new Options(null, null, new Preconditions(List.of(), false, true), false);
        CausalContext context = CoordinationSimTest.written(put(first, "v", null, rejectSiblings))
                .context();
        RequestFailure conflict = CoordinationSimTest.failure(put(second, "w", null, rejectSiblings));
        assertThat(conflict.reason()).isEqualTo(Reason.CONFLICT);
        assertThat(conflict.context()).isNotNull();
        CoordinationSimTest.written(put(second, "w", context, rejectSiblings));
    }

    @Test
    void returnBodyReturnsTheMergedRecordAndItsContext() {
        CausalContext firstContext = write(first, "a", null);
        cluster.runFor(50);
        Options returnBody = new Options(null, null, Preconditions.NONE, true);
        WriteResult.Written both = CoordinationSimTest.written(put(second, "b", null, returnBody));
        assertThat(Objects.requireNonNull(both.view()).siblings()).hasSize(2);
        assertThat(both.context().covers(firstContext)).isTrue();
        CausalContext blindWriteContext = write(third, "c", null);
        assertThat(blindWriteContext.covers(firstContext))
                .as("covers no more than was returned")
                .isFalse();
    }

    @Test
    void limitsClientWritesToAHundredSiblings() {
        for (int i = 0; i < 100; i++) {
            write(first, "v" + i, null);
        }
        RequestFailure tooManySiblings = CoordinationSimTest.failure(first.put(KEY, "one more", null));
        assertThat(tooManySiblings.reason()).isEqualTo(Reason.TOO_MANY_SIBLINGS);
        assertThat(tooManySiblings.outcome()).isEqualTo(Outcome.NONE);
        write(first, "resolved", tooManySiblings.context());
        assertThat(CoordinationSimTest.values(first.get(KEY))).containsExactly("resolved");
    }

    @Test
    void lastWriterWinsKeepsOneValueAndTimestampsIncrease() {
        cluster.bucketSettings =
                new BucketSettings(null, null, null, null, null, BucketSettings.Siblings.LWW, null, null, null);
        write(first, "a", null);
        cluster.runFor(50);
        second.clock.stepWall(-3_600_000);
        write(second, "b", null);
        assertThat(CoordinationSimTest.values(third.get(KEY))).containsExactly("b");
    }

    @Test
    void aValueExpiresAfterItsBucketsTtl() {
        cluster.bucketSettings = new BucketSettings(null, null, null, null, null, null, 60_000L, null, null);
        write(first, "v", null);
        assertThat(CoordinationSimTest.values(second.get(KEY))).containsExactly("v");
        cluster.runFor(61_000);
        assertThat(second.get(KEY)).isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void anUnreadableCopyIsReadFromOtherOwnersAndMergedBeforeAWrite() {
        write(first, "a", null);
        cluster.runFor(50);
        corruptCopy(second);
        assertThat(CoordinationSimTest.values(second.get(KEY))).containsExactly("a");
        write(second, "b", null);
        assertThat(CoordinationSimTest.values(third.get(KEY))).containsExactly("a", "b");
        corruptCopy(second);
        cluster.kill(first);
        cluster.kill(third);
        Options writeQuorumOne = new Options(1, null, Preconditions.NONE, false);
        RequestFailure refused = CoordinationSimTest.failure(put(second, "c", null, writeQuorumOne));
        assertThat(refused.outcome()).isEqualTo(Outcome.NONE);
    }

    @Test
    void anUnreadableCopyDoesNotCountAsNotFound() {
        corruptCopy(second);
        cluster.kill(third);
        first.setLiveness(third, false);
        assertThat(CoordinationSimTest.failure(first.get(KEY)).reason()).isEqualTo(Reason.QUORUM_FAILED);
        assertThat(CoordinationSimTest.failure(second.get(KEY)).reason()).isEqualTo(Reason.QUORUM_FAILED);
    }

    private static void corruptCopy(TestNode node) {
        Storage.Reserved reserved = (Storage.Reserved) node.storage.reserve(Storage.WriteKind.RELIEF, 64);
        Storage.Entry garbage = new Storage.Entry(new Header(0, 0, 0, 0), new byte[] {9, 9, 9});
        node.storage.write(reserved.reservation(), KeySpace.LIVE, KEY, garbage, durability -> {});
    }

    @Test
    void aConsistentReadStoresItsResultOnROwnersBeforeReturning() {
        cluster.kill(second);
        cluster.kill(third);
        first.put(KEY, "partial", null);
        cluster.revive(second);
        cluster.revive(third);
        assertThat(second.localRecord(KEY)).isNull();
        ReadResult result = first.get(new ReadRequest(KEY, null, null, Deadline.after(2_000), true, null, "r"));
        assertThat(CoordinationSimTest.values(result)).containsExactly("partial");
        assertThat(second.localRecord(KEY) != null || third.localRecord(KEY) != null)
                .isTrue();
    }

    @Test
    void aSessionReadContinuesUntilItsContextIsCoveredOrFailsAsStale() {
        TestCluster sixNodes = new TestCluster(6);
        sixNodes.kill(sixNodes.owner(KEY, 0));
        sixNodes.kill(sixNodes.owner(KEY, 1));
        CausalContext context = CoordinationSimTest.written(
                        sixNodes.fallback(KEY, 0).put(KEY, "v", null))
                .context();
        TestNode owner = sixNodes.owner(KEY, 2);
        assertThat(owner.localRecord(KEY)).isNotNull();
        ReadRequest sessionRead = new ReadRequest(KEY, 1, null, Deadline.after(2_000), false, context, "r");
        assertThat(CoordinationSimTest.values(owner.get(sessionRead))).containsExactly("v");
        CausalContext unknownContext = CausalContext.of(new io.gramme.node.store.causality.Dot(77, 1), 1);
        ReadRequest unsatisfiable = new ReadRequest(KEY, 1, null, Deadline.after(2_000), false, unknownContext, "r");
        assertThat(CoordinationSimTest.failure(owner.get(unsatisfiable)).reason())
                .isEqualTo(Reason.STALE);
    }

    @Test
    void transfersALargeValueOnceIfDigestsAgree() {
        write(first, "x".repeat(20_000), null);
        cluster.runFor(50);
        assertThat(CoordinationSimTest.values(first.get(KEY)).get(0)).hasSize(20_000);
        cluster.runFor(50);
        CausalContext context = ((ReadResult.Found) second.get(KEY)).view().context();
        cluster.network.setFault(second.id, first.id, FakeNetwork.Fault.UNREACHABLE);
        write(second, "y".repeat(20_000), context);
        cluster.revive(second);
        assertThat(CoordinationSimTest.values(first.get(KEY)).get(0)).startsWith("y");
        cluster.runFor(100);
        KeyRecord repaired = Objects.requireNonNull(first.localRecord(KEY));
        assertThat(repaired.siblings().get(0).content().value().toString()).startsWith("y");
    }

    @Test
    void aReplicaWithTheSameVersionsSendsNoRecord() {
        CausalContext old = write(first, "a", null);
        cluster.runFor(50);
        List<String> replies = new ArrayList<>();
        cluster.network.setTap((message, bytes) -> {
            if (message instanceof ReplicaMessage.ReadReply) {
                replies.add(message.getClass().getSimpleName());
            }
        });
        assertThat(CoordinationSimTest.values(first.get(KEY))).containsExactly("a");
        cluster.runFor(50);
        assertThat(replies).containsExactly("ReadDigest", "ReadDigest");

        replies.clear();
        cluster.network.setFault(second.id, third.id, FakeNetwork.Fault.UNREACHABLE);
        write(second, "b", old);
        cluster.revive(third);
        assertThat(CoordinationSimTest.values(third.get(KEY))).containsExactly("b");
        cluster.runFor(50);
        assertThat(replies).containsExactly("ReadRecord", "ReadRecord");
        assertThat(Objects.requireNonNull(third.localRecord(KEY)).siblings()).hasSize(1);
    }

    @Test
    void failsIfFewerThanPwOwnersAreAvailable() {
        TestCluster sixNodes = new TestCluster(6);
        sixNodes.kill(sixNodes.owner(KEY, 1));
        sixNodes.kill(sixNodes.owner(KEY, 2));
        TestNode writer = sixNodes.owner(KEY, 0);
        writer.put(KEY, "v", null);
        Options twoOwners = new Options(null, 2, Preconditions.NONE, false);
        RequestFailure failure = CoordinationSimTest.failure(put(writer, "w", null, twoOwners));
        assertThat(failure.reason()).isEqualTo(Reason.PRIMARIES_UNAVAILABLE);
        assertThat(failure.needed()).isEqualTo(2);
        assertThat(failure.received()).isEqualTo(1);
    }

    @Test
    void distinguishesInvalidQuorumsFromThoseLargerThanTheReplicaSet() {
        Options writeQuorumFour = new Options(4, null, Preconditions.NONE, false);
        assertThat(CoordinationSimTest.failure(put(first, "v", null, writeQuorumFour))
                        .reason())
                .isEqualTo(Reason.INVALID_PARAMETER);
        TestCluster twoNodes = new TestCluster(2);
        assertThat(twoNodes.replicaSet(KEY).size()).isEqualTo(2);
        Options writeQuorumThree = new Options(3, null, Preconditions.NONE, false);
        RequestFailure tooFew = CoordinationSimTest.failure(put(twoNodes.node(0), "v", null, writeQuorumThree));
        assertThat(tooFew.reason()).isEqualTo(Reason.NOT_ENOUGH_REPLICAS);
        CoordinationSimTest.written(twoNodes.node(0).put(KEY, "v", null));
        CoordinationSimTest.written(new TestCluster(1).node(0).put(KEY, "v", null));
    }

    @Test
    void rejectsRequestsBeyondTheAdmissionLimitImmediately() {
        for (int i = 0; i < 1_000; i++) {
            first.gate.tryAdmit(AdmissionMetrics.RequestOrigin.CLIENT);
        }
        RequestFailure overloaded = CoordinationSimTest.failure(first.put(KEY, "v", null));
        assertThat(overloaded.reason()).isEqualTo(Reason.OVERLOADED);
        assertThat(overloaded.outcome()).isEqualTo(Outcome.NONE);
        assertThat(overloaded.retryAfterMillis()).isPositive();
    }

    @Test
    void completedRequestsReleaseAdmissionAndAreNoLongerInFlight() {
        cluster.kill(third);
        for (int i = 0; i < 20; i++) {
            first.put(Key.of("b", "k" + i), "v", null);
            first.get(Key.of("b", "k" + i));
        }
        cluster.runFor(3_000);
        for (TestNode node : cluster.nodes) {
            assertThat(node.gate.clientsInFlight()).isZero();
            assertThat(node.shard.inFlight()).isZero();
        }
    }

    @Test
    void aNodeThatMayNotCoordinateForwardsItsWrites() {
        first.mayCoordinate = false;
        first.publish(cluster.ring());
        CoordinationSimTest.written(first.put(KEY, "v", null));
        assertThat(cluster.network.log).anyMatch(line -> line.contains("Forward "));
        assertThat(CoordinationSimTest.values(first.get(KEY))).containsExactly("v");
    }
}
