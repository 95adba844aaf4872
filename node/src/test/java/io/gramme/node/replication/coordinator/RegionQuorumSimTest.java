package io.gramme.node.replication.coordinator;

import static io.gramme.node.cluster.buckets.RegionQuorum.EACH;
import static io.gramme.node.cluster.buckets.RegionQuorum.LOCAL;
import static io.gramme.node.cluster.buckets.RegionQuorum.MAJORITY;
import static io.gramme.node.replication.coordinator.TestRegions.KEY;
import static io.gramme.node.replication.coordinator.TestRegions.localValues;
import static io.gramme.node.replication.coordinator.TestRegions.read;
import static io.gramme.node.replication.coordinator.TestRegions.values;
import static io.gramme.node.replication.coordinator.TestRegions.write;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.BucketSettings;
import io.gramme.node.cluster.transport.RelayMessage;
import io.gramme.node.cluster.transport.RelayMessage.CopyStatus;
import io.gramme.node.cluster.transport.RelayMessage.RegionCopy;
import io.gramme.node.cluster.transport.RelayMessage.RelayRead;
import io.gramme.node.replication.coordinator.FakeNetwork.Fault;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.TestCluster.TestNode;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Reads, writes, conditions and sessions that need other regions. */
class RegionQuorumSimTest {
    private TestRegions regions = TestRegions.twoRegions();

    private TestNode euOwner() {
        return regions.owner("eu", 0);
    }

    private static List<String> regionsReached(WriteResult result) {
        assertThat(result).isInstanceOf(WriteResult.Written.class);
        return ((WriteResult.Written) result).achievedQuorum().regions().reached();
    }

    private static RequestFailure assertFailure(Object result, Reason reason, Outcome outcome) {
        assertThat(result).isInstanceOf(RequestFailure.class);
        RequestFailure failure = (RequestFailure) result;
        assertThat(failure.reason()).as("%s", failure).isEqualTo(reason);
        assertThat(failure.outcome()).isEqualTo(outcome);
        return failure;
    }

    @Test
    void anEachWriteReturnsOnlyWhenEveryRegionHasWCopies() {
        regions = TestRegions.threeRegions();

        assertThat(regionsReached(regions.put(euOwner(), "a", EACH))).containsExactly("eu", "sa", "us");

        assertThat(regions.relayOutcomes).containsExactlyInAnyOrder("sa answered", "us answered");
    }

    @Test
    void aMajorityToleratesOneOfThreeRegionsAndItsReadsOverlapItsWrites() {
        regions = TestRegions.threeRegions();
        regions.setFault("us", Fault.UNREACHABLE);
        assertThat(regionsReached(regions.put(euOwner(), "a", MAJORITY))).containsExactly("eu", "sa");
        regions.heal("us");
        regions.setFault("eu", Fault.REQUEST_LOST);
        TestNode usOwner = regions.owner("us", 1);

        assertThat(values(usOwner.get(read(LOCAL, null)))).isEmpty();
        assertThat(values(usOwner.get(read(MAJORITY, null)))).containsExactly("a");
        assertFailure(usOwner.get(read(EACH, null)), Reason.QUORUM_TIMEOUT, Outcome.NONE);
        assertFailure(euOwner().get(read(MAJORITY, null)), Reason.QUORUM_TIMEOUT, Outcome.NONE);
    }

    @Test
    void aMajorityOfTwoRegionsIsBoth() {
        regions.setFault("us", Fault.UNREACHABLE);

        RequestFailure failure =
                assertFailure(regions.put(euOwner(), "a", MAJORITY), Reason.QUORUM_FAILED, Outcome.PARTIAL);

        assertThat(failure.detail()).contains("only 1 of 2 regions", "missing: us", "stored in eu");
        assertThat(failure.failed()).hasSize(3).allMatch(node -> "us".equals(node.region()));
        assertThat(localValues(euOwner())).containsExactly("a");
    }

    @Test
    void aForwardedWriteKeepsItsRegionsAndReportsThem() {
        TestNode forwarder = regions.fallback("eu");
        assertThat(regionsReached(regions.put(forwarder, "a", EACH))).containsExactly("eu", "us");

        regions.setFault("us", Fault.REQUEST_LOST);
        RequestFailure failure =
                assertFailure(regions.put(forwarder, "b", EACH), Reason.QUORUM_TIMEOUT, Outcome.UNKNOWN);

        assertThat(failure.failed()).isNotEmpty().allMatch(node -> "us".equals(node.region()));
        assertThat(regions.owners("eu"))
                .allMatch(owner -> forwarder.current().peer(owner.index).reachable());
    }

    @Test
    void wAppliesInEveryRegionAndIsLoweredToASmallerOne() {
        WriteRequest.Options allOwners = new WriteRequest.Options(3, 3, Preconditions.NONE, false, EACH);
        regions.cluster.kill(regions.owner("us", 2));
        assertThat(euOwner().put(write("a", EACH).withOptions(allOwners))).isInstanceOf(RequestFailure.class);

        regions = new TestRegions("eu", "eu", "eu", "us");
        assertThat(regionsReached(euOwner().put(write("a", EACH).withOptions(allOwners))))
                .containsExactly("eu", "us");
    }

    /** scylladb#1250: read repair put the latency between data centres into local reads. */
    @Test
    void aLocalReadAndItsRepairStayInTheRegion() {
        regions.cluster.kill(regions.owner("eu", 2));
        WriteResult.Written written = regions.putOnlyIn("eu", "a");
        regions.cluster.revive(regions.owner("eu", 2));
        regions.cluster.network.log.clear();

        assertThat(values(euOwner().get(read(null, written.context())))).containsExactly("a");
        assertThat(values(regions.fallback("eu").get(read(LOCAL, null)))).containsExactly("a");
        regions.cluster.runFor(1_000);

        assertThat(localValues(regions.owner("eu", 2))).containsExactly("a");
        assertThat(regions.cluster.network.log).isNotEmpty().allMatch(line -> line.matches("[0-3] -> [0-3] .*"));
    }

    @Test
    void aListReadsDifferingKeysLocallyWhateverTheBucketsDefault() {
        regions.cluster.bucketSettings = BucketSettings.NONE.withRegions(EACH, null);
        regions.cluster.kill(regions.owner("eu", 2));
        regions.putOnlyIn("eu", "a");
        regions.cluster.revive(regions.owner("eu", 2));
        regions.setFault("us", Fault.UNREACHABLE);
        Selection bucket = new Selection.OfBucket(KEY.bucket(), new byte[0], false);
        ListRequest list = new ListRequest(
                bucket, ListPosition.atHash(0), 10, ListRequest.Detail.VALUES, 3, 2_000, "l", new RequestTimeline());

        ListResult.Page page = (ListResult.Page)
                regions.cluster.<ListResult>await(done -> euOwner().coordinator.list(list, done));

        assertThat(page.keys()).extracting(listed -> listed.key()).containsExactly(KEY);
        assertThat(page.omissions()).isZero();
    }

    @Test
    void aCrossRegionReadTransfersTheRecordOnlyIfItDiffers() {
        regions.put(euOwner(), "a", EACH);
        assertThat(values(euOwner().get(read(EACH, null)))).containsExactly("a");
        assertThat(regions.delivered(RegionCopy.class))
                .extracting(RegionCopy::status)
                .containsExactly(CopyStatus.SAME);

        regions.putOnlyIn("us", "b");
        assertThat(values(regions.fallback("eu").get(read(EACH, null)))).containsExactly("a", "b");
        regions.cluster.runFor(100);

        assertThat(regions.owners("eu"))
                .allSatisfy(owner -> assertThat(localValues(owner)).containsExactly("a", "b"));
    }

    @Test
    void aConsistentReadStoresItsResultInTheRegionsThatItNeeds() {
        regions.putOnlyIn("eu", "a");
        regions.putOnlyIn("us", "b");

        ReadResult result = euOwner()
                .get(new ReadRequest(KEY, null, null, Deadline.after(2_000), true, null, "r").withRegions(EACH));

        assertThat(values(result)).containsExactly("a", "b");
        for (String region : List.of("eu", "us")) {
            assertThat(regions.owners(region))
                    .filteredOn(owner -> localValues(owner).size() == 2)
                    .hasSizeGreaterThanOrEqualTo(2);
        }
        assertThat(regions.relayOutcomes).isEmpty();
    }

    @Test
    void aConsistentReadNamesTheRegionsThatItReadAndNotThoseThatItRepaired() {
        regions = TestRegions.threeRegions();
        regions.putOnlyIn("eu", "a");
        regions.owners("sa").forEach(owner -> owner.logWriter.pause());
        regions.setFault("us", Fault.REQUEST_LOST);
        regions.cluster.network.setTap((message, bytes) -> {
            if (message instanceof RelayMessage.RegionCopy) {
                regions.setFault("us", Fault.NONE);
            }
        });

        ReadResult result = euOwner()
                .get(new ReadRequest(KEY, null, null, Deadline.after(2_000), true, null, "r").withRegions(MAJORITY));

        assertThat(((ReadResult.Found) result).achievedQuorum().regions().reached())
                .containsExactly("eu", "sa");
    }

    @Test
    void aConsistentReadFromASmallRegionWaitsForAMajorityOfALargerOne() {
        TestRegions uneven = new TestRegions("eu", "us", "us", "us");
        uneven.putOnlyIn("eu", "a");
        uneven.owner("us", 1).logWriter.pause();
        uneven.owner("us", 2).logWriter.pause();

        ReadResult result = uneven.owner("eu", 0)
                .get(new ReadRequest(KEY, null, null, Deadline.after(2_000), true, null, "r").withRegions(EACH));

        assertThat(result).isInstanceOf(RequestFailure.class);
    }

    @Test
    void aSessionFromAnotherRegionIsServedFromThereAndRepairsThisOne() {
        CausalContext session = regions.putOnlyIn("us", "a").context();

        assertThat(values(euOwner().get(read(null, session)))).containsExactly("a");
        regions.cluster.runFor(100);

        assertThat(regions.owners("eu"))
                .allSatisfy(owner -> assertThat(localValues(owner)).containsExactly("a"));
    }

    @Test
    void aSessionDoesNotWaitForAnUnresponsiveLocalOwner() {
        CausalContext session = regions.putOnlyIn("us", "a").context();
        regions.cluster.setFault(regions.owner("eu", 2), Fault.REQUEST_LOST);

        assertThat(values(euOwner().get(read(null, session).withDeadline(Deadline.after(1_000)))))
                .containsExactly("a");
    }

    @Test
    void aSessionWaitsForTheRegionThatHasItsVersions() {
        regions = TestRegions.threeRegions();
        CausalContext session = regions.putOnlyIn("us", "a").context();
        regions.cluster.setFault(regions.owner("us", 0), Fault.REQUEST_LOST);

        assertThat(values(euOwner().get(read(MAJORITY, session)))).containsExactly("a");
    }

    @Test
    void aSessionIsStaleWhileItsRegionIsCutOff() {
        CausalContext session = regions.putOnlyIn("us", "a").context();
        regions.setFault("us", Fault.REQUEST_LOST);

        assertThat(assertFailure(euOwner().get(read(null, session)), Reason.STALE, Outcome.NONE)
                        .detail())
                .contains("missing: us");
    }

    @Test
    void evaluatesConditionsOverTheRegionsOfTheWrite() {
        regions.putOnlyIn("us", "taken");
        WriteRequest.Options ifAbsent =
                new WriteRequest.Options(null, null, new Preconditions(List.of(), true, false), false, EACH);
        assertFailure(
                regions.fallback("eu").put(write("a", EACH).withOptions(ifAbsent)),
                Reason.PRECONDITION_FAILED,
                Outcome.NONE);

        regions = TestRegions.twoRegions();
        regions.putOnlyIn("us", "taken");
        regions.setFault("us", Fault.UNREACHABLE);
        assertFailure(euOwner().put(write("a", EACH).withOptions(ifAbsent)), Reason.QUORUM_FAILED, Outcome.NONE);
        assertThat(euOwner().localRecord(KEY)).isNull();
        assertThat(regionsReached(euOwner().put(write("a", LOCAL).withOptions(ifAbsent.withRegions(LOCAL)))))
                .containsExactly("eu");
    }

    @Test
    void aForcedDeleteRemovesTheVersionsOfAllItsRegions() {
        regions.putOnlyIn("us", "a");
        WriteRequest.Options eachRegion = WriteRequest.Options.DEFAULT.withRegions(EACH);

        euOwner()
                .put(new WriteRequest(
                        KEY, new Mutation.Delete(1, true), null, null, eachRegion, "w", Deadline.after(2_000)));

        assertThat(values(regions.owner("us", 1).get(read(LOCAL, null)))).isEmpty();
    }

    /** scylladb#17575: it was unclear when a new data centre may serve. */
    @Test
    void aFillingRegionServesNoClientAndCountsOnlyForEachWrites() {
        regions = TestRegions.threeRegions();
        regions.setState("us", RegionState.FILLING);
        TestNode usOwner = regions.owner("us", 0);
        assertFailure(usOwner.get(read(LOCAL, null)), Reason.REGION_NOT_SERVING, Outcome.NONE);
        assertFailure(regions.put(usOwner, "a", LOCAL), Reason.REGION_NOT_SERVING, Outcome.NONE);

        assertThat(regionsReached(regions.put(euOwner(), "a", EACH))).containsExactly("eu", "sa", "us");
        assertThat(values(euOwner().get(read(EACH, null)))).containsExactly("a");
        assertThat(regions.delivered(RelayRead.class)).hasSize(1);

        regions.setFault("sa", Fault.UNREACHABLE);
        assertFailure(regions.put(euOwner(), "b", MAJORITY), Reason.QUORUM_FAILED, Outcome.PARTIAL);
        assertFailure(euOwner().get(read(MAJORITY, null)), Reason.QUORUM_FAILED, Outcome.NONE);
    }

    @Test
    void aRegionDefersReadsUntilItsRingMarksItAsServing() {
        regions.setState("us", RegionState.FILLING);
        Ring servingRing = regions.nextRing("us", (before, epoch) -> before.withState(RegionState.SERVING, epoch));
        euOwner().publish(servingRing);
        List<ReadResult> results = new ArrayList<>();
        euOwner().coordinator.execute(read(EACH, null), results::add);
        regions.cluster.runFor(100);
        assertThat(results).isEmpty();

        regions.cluster.publish(servingRing);
        regions.cluster.runFor(100);

        assertThat(results).singleElement().isInstanceOf(ReadResult.NotFound.class);
    }

    @Test
    void aLeavingRegionServesNoClientButAcceptsRelaysAndServesSessions() {
        CausalContext session = regions.putOnlyIn("us", "a").context();
        TestNode forwarder = regions.fallback("us");
        Ring before = regions.cluster.ring();
        regions.setState("us", RegionState.LEAVING);
        forwarder.publish(before);

        assertFailure(regions.put(forwarder, "late", LOCAL), Reason.REGION_NOT_SERVING, Outcome.NONE);
        assertThat(values(euOwner().get(read(null, session)))).containsExactly("a");
        assertThat(regionsReached(regions.put(euOwner(), "b", EACH))).containsExactly("eu", "us");
    }

    @Test
    void requestsThatWaitForOtherRegionsLeaveCapacityForLocalOnes() {
        regions.setFault("us", Fault.REQUEST_LOST);
        List<ReadResult> results = new ArrayList<>();
        for (int round = 0; round < 11; round++) {
            IntStream.range(0, 100).forEach(i -> euOwner().coordinator.execute(read(EACH, null), results::add));
            regions.cluster.runFor(5);
        }

        assertThat(results).hasSize(100).allSatisfy(result -> assertFailure(result, Reason.OVERLOADED, Outcome.NONE));
        assertFailure(regions.put(euOwner(), "refused", EACH), Reason.OVERLOADED, Outcome.NONE);
        assertThat(regionsReached(regions.put(euOwner(), "a", LOCAL))).containsExactly("eu");
        assertThat(values(euOwner().get(read(LOCAL, null)))).containsExactly("a");

        regions.cluster.runFor(3_000);
        assertThat(results).hasSize(1_100);
        assertThat(euOwner().gate.clientsInFlight()).isZero();
    }
}
