package io.gramme.chaos.named;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.named.NamedScenario.ScenarioScript;
import io.gramme.chaos.sim.Scenario;
import java.util.ArrayList;
import java.util.List;

/** The list of scripted scenarios. */
public final class NamedScenarios {
    private static final ClusterShape FIVE = ClusterShape.of(5);
    private static final ClusterShape THREE = ClusterShape.of(3);

    private final BootstrappedDisks founded;
    private final List<Scenario> all = new ArrayList<>();

    private NamedScenarios(BootstrappedDisks founded) {
        this.founded = founded;
    }

    /** @param founded the cache of the disks that they start from */
    public static List<Scenario> all(BootstrappedDisks founded) {
        NamedScenarios list = new NamedScenarios(founded);
        list.addKv679();
        list.addWrites();
        list.addQuorums();
        list.addHandoff();
        list.addDisks();
        list.addTimes();
        list.addRanges();
        return List.copyOf(list.all);
    }

    /** Combines all scripted scenarios into one. */
    public static Scenario together(BootstrappedDisks founded) {
        return new CombinedScenario(all(founded));
    }

    private void add(String name, ClusterShape shape, ScenarioScript play) {
        all.add(new NamedScenario(name, shape, founded, play));
    }

    private void addKv679() {
        add("kv679-tombstone", FIVE, Kv679Scenarios::tombstone);
        add("kv679-tombstone2", FIVE, Kv679Scenarios::tombstoneOfACrashedOwner);
        add("kv679-dataloss", FIVE, Kv679Scenarios::dataloss);
        add("kv679-dataloss-fb", FIVE, Kv679Scenarios::datalossByReadRepair);
        add("kv679-dataloss-fb2", FIVE, Kv679Scenarios::datalossByHandoff);
        add("kv679-uid", FIVE, Kv679Scenarios::uid);
    }

    private void addWrites() {
        add("sibling-explosion", FIVE, WriteScenarios::siblingExplosion);
        add("put-context-covers-no-more", FIVE, WriteScenarios::putContextCoversNoMore);
        add("returned-body-is-covered", FIVE, WriteScenarios::returnedBodyIsCovered);
        add("gaps-cover-nothing", FIVE, WriteScenarios::gapsCoverNothing);
        add("lost-ack-and-retry-elsewhere", FIVE, WriteScenarios::lostAckAndRetryElsewhere);
        add("retry-after-an-overwrite", FIVE, WriteScenarios::retryAfterAnOverwrite);
        add("retry-on-both-sides", FIVE, WriteScenarios::retryOnBothSidesOfAPartition);
        add("siblings-of-one-actor", FIVE, WriteScenarios::siblingsOfOneActor);
        add("writes-at-one-moment", FIVE, WriteScenarios::simultaneousWrites);
        add("a-timeout-is-not-a-failure", FIVE, WriteScenarios::aTimeoutIsNotAFailure);
        add("a-coordinator-dies-in-the-middle", FIVE, WriteScenarios::aCoordinatorDiesInTheMiddle);
        add("a-coordinator-forgets", FIVE, WriteScenarios::aCoordinatorForgetsItsLastWrite);
    }

    private void addQuorums() {
        add("an-empty-fallback-is-no-vote", FIVE, QuorumScenarios::anEmptyFallbackIsNoVote);
        add("a-hint-is-a-vote", FIVE, QuorumScenarios::aHintIsAVote);
        add("a-node-counts-once", FIVE, QuorumScenarios::aNodeCountsOnce);
        add("one-slot-for-two", FIVE, QuorumScenarios::anOwnerAndItsFallbackAreOneSlot);
        add("own-hint-counts-for-nothing", THREE, QuorumScenarios::aLocalHintIsNoExtraVote);
        add("an-unknown-digest-is-fetched", FIVE, QuorumScenarios::anUnknownDigestIsFetched);
        add("consistent-read", THREE, QuorumScenarios::aConsistentReadIsWrittenBack);
        add("read-after", FIVE, QuorumScenarios::readAfterASession);
        add("owners-not-found", FIVE, QuorumScenarios::anOwnersNotFoundIsAVote);
    }

    private void addHandoff() {
        add("handoff-double-coordination", FIVE, HandoffScenarios::handoffDoesNotCoordinateAgain);
        add("hint-older-than-a-delete", FIVE, HandoffScenarios::aHintOlderThanADelete);
        add(
                "sole-copy-hint",
                FIVE.with("hints.maxAge", HandoffScenarios.MAX_AGE_SECONDS + "s"),
                HandoffScenarios::aSoleCopyIsNeverDropped);
        add("hints-merge", FIVE, HandoffScenarios::hintsMerge);
        add("one-hint-for-all", FIVE, HandoffScenarios::aMergedHintReachesEveryOwner);
        add("hint-survives-a-power-cut", FIVE, HandoffScenarios::aHintSurvivesAPowerCut);
        add("fallback-coordinates-again", FIVE, HandoffScenarios::aFallbackCoordinatesAgainAfterDelivery);
        add("flapping-owner", FIVE, HandoffScenarios::aFlappingOwnerGetsItsHints);
    }

    private void addDisks() {
        add("restored-from-a-backup", FIVE, DiskScenarios::restoredFromABackup);
        add("restored-after-a-mass-restart", THREE, DiskScenarios::restoredAfterAMassRestart);
        add("a-restored-disk-waits", THREE, DiskScenarios::aRestoredDiskWaitsForTheDead);
        add("older-disk-after-a-death", THREE, DiskScenarios::anOlderDiskAfterADeath);
        add("two-copies-of-a-disk", FIVE, DiskCloneScenarios::twoIsolatedCopies);
        add("two-copies-raised-alike", FIVE, DiskCloneScenarios::twoCopiesThatRaiseTheirGeneration);
        add("mass-restart", FIVE, DiskScenarios::massRestart);
        add("disk-full-on-one-of-three", THREE, DiskScenarios::oneDiskIsFull);
        add("slow-disk", FIVE, DiskScenarios::aSlowDisk);
        add("failed-fsync", FIVE, DiskScenarios::aFailedFsync);
        add("flipped-bit", THREE, DiskScenarios::aFlippedBit);
        add("write-on-an-unreadable-copy", THREE, DiskScenarios::aWriteOnAnUnreadableCopy);
        add("damage-in-a-sealed-segment", THREE.withStore(4_096, 1 << 20), DiskScenarios::damageInASealedSegment);
    }

    private void addRanges() {
        add("range-after-a-missed-delete", THREE, RangeScenarios::aDeletedItemStaysDeleted);
        add("range-shortest-reach", THREE, RangeScenarios::aRoundEndsAtTheShortestReach);
        add("range-ignores-hints", FIVE, RangeScenarios::aHintIsNoVoteInARange);
        add("list-ignores-hints", FIVE, RangeScenarios::aHintIsNoVoteInAList);
    }

    private void addTimes() {
        add("lww-stamps-grow", FIVE, TimeScenarios::stampsGrowAlongCausality);
        add("lww-stamps-grow-along-contexts", FIVE, TimeScenarios::stampsGrowAlongTheContextAlone);
        add("lww-late-first-try", FIVE, TimeScenarios::aLateFirstTry);
        add("clock-jump-on-lww", FIVE, TimeScenarios::aClockJumpsByAnHour);
        add("expiry-removes-nothing", FIVE, TimeScenarios::expiryByAClockAheadRemovesNothing);
        add("ten-minutes-late", FIVE, TimeScenarios::messagesTenMinutesLate);
        add("asymmetric-partition", FIVE, TimeScenarios::anAsymmetricPartition);
        add("paused-coordinator", FIVE, TimeScenarios::aPausedCoordinator);
        add("the-dead-come-back", FIVE, MembershipScenarios::theDeadComeBack);
        add("a-suspect-stays-an-owner", FIVE, MembershipScenarios::aSuspectStaysAnOwner);
        all.add(new NamedScenario("two-founders", FIVE, null, MembershipScenarios::bootstrapDuringPartition));
    }
}
