package io.gramme.chaos.named;

import io.gramme.chaos.cluster.BootstrappedDisks;
import io.gramme.chaos.cluster.ClusterShape;
import io.gramme.chaos.named.NamedScenario.ScenarioScript;
import io.gramme.chaos.sim.Scenario;
import java.util.ArrayList;
import java.util.List;

/** The list of scripted scenarios. */
public final class NamedScenarios {
    private static final ClusterShape FIVE_NODES = ClusterShape.of(5);
    private static final ClusterShape THREE_NODES = ClusterShape.of(3);

    private final BootstrappedDisks disks;
    private final List<Scenario> scenarios = new ArrayList<>();

    private NamedScenarios(BootstrappedDisks disks) {
        this.disks = disks;
    }

    /** @param disks the cache of the disks that they start from */
    public static List<Scenario> all(BootstrappedDisks disks) {
        NamedScenarios list = new NamedScenarios(disks);
        list.addKv679();
        list.addWrites();
        list.addQuorums();
        list.addHandoff();
        list.addDisks();
        list.addTimeAndMembership();
        list.addRanges();
        return List.copyOf(list.scenarios);
    }

    /** Combines all scripted scenarios into one. */
    public static Scenario combined(BootstrappedDisks disks) {
        return new CombinedScenario(all(disks));
    }

    private void add(String name, ClusterShape shape, ScenarioScript script) {
        scenarios.add(new NamedScenario(name, shape, disks, script));
    }

    private void addKv679() {
        add("kv679-tombstone", FIVE_NODES, Kv679Scenarios::tombstone);
        add("kv679-tombstone2", FIVE_NODES, Kv679Scenarios::tombstoneOfACrashedOwner);
        add("kv679-dataloss", FIVE_NODES, Kv679Scenarios::dataloss);
        add("kv679-dataloss-fb", FIVE_NODES, Kv679Scenarios::datalossByReadRepair);
        add("kv679-dataloss-fb2", FIVE_NODES, Kv679Scenarios::datalossByHandoff);
        add("kv679-uid", FIVE_NODES, Kv679Scenarios::duplicateNodeId);
    }

    private void addWrites() {
        add("sibling-explosion", FIVE_NODES, WriteScenarios::siblingExplosion);
        add("put-context-covers-no-more", FIVE_NODES, WriteScenarios::putContextExcludesOtherSiblings);
        add("returned-body-is-covered", FIVE_NODES, WriteScenarios::returnedBodyIsCovered);
        add("gaps-cover-nothing", FIVE_NODES, WriteScenarios::gapsCoverNothing);
        add("lost-ack-and-retry-elsewhere", FIVE_NODES, WriteScenarios::lostAckAndRetryElsewhere);
        add("retry-after-an-overwrite", FIVE_NODES, WriteScenarios::retryAfterAnOverwrite);
        add("retry-on-both-sides", FIVE_NODES, WriteScenarios::retryOnBothSidesOfAPartition);
        add("siblings-of-one-actor", FIVE_NODES, WriteScenarios::siblingsOfOneActor);
        add("writes-at-one-moment", FIVE_NODES, WriteScenarios::simultaneousWrites);
        add("a-timeout-is-not-a-failure", FIVE_NODES, WriteScenarios::timedOutWriteMayBeApplied);
        add("a-coordinator-dies-in-the-middle", FIVE_NODES, WriteScenarios::coordinatorCrashesDuringWrite);
        add("a-coordinator-forgets", FIVE_NODES, WriteScenarios::coordinatorLosesLastWrite);
    }

    private void addQuorums() {
        add("an-empty-fallback-is-no-vote", FIVE_NODES, QuorumScenarios::emptyFallbackDoesNotCount);
        add("a-hint-is-a-vote", FIVE_NODES, QuorumScenarios::hintCountsTowardsQuorum);
        add("a-node-counts-once", FIVE_NODES, QuorumScenarios::nodeCountsOnce);
        add("one-slot-for-two", FIVE_NODES, QuorumScenarios::ownerAndFallbackShareSlot);
        add("own-hint-counts-for-nothing", THREE_NODES, QuorumScenarios::localHintDoesNotCountTwice);
        add("an-unknown-digest-is-fetched", FIVE_NODES, QuorumScenarios::unknownDigestIsFetched);
        add("consistent-read", THREE_NODES, QuorumScenarios::consistentReadIsWrittenBack);
        add("read-after", FIVE_NODES, QuorumScenarios::readAfterOwnWrite);
        add("owners-not-found", FIVE_NODES, QuorumScenarios::ownerNotFoundCountsTowardsR);
    }

    private void addHandoff() {
        add("handoff-double-coordination", FIVE_NODES, HandoffScenarios::handoffDoesNotCoordinateAgain);
        add("hint-older-than-a-delete", FIVE_NODES, HandoffScenarios::hintOlderThanDelete);
        add(
                "sole-copy-hint",
                FIVE_NODES.with("hints.maxAge", HandoffScenarios.MAX_AGE_SECONDS + "s"),
                HandoffScenarios::soleCopyIsNeverDropped);
        add("hints-merge", FIVE_NODES, HandoffScenarios::hintsMerge);
        add("one-hint-for-all", FIVE_NODES, HandoffScenarios::mergedHintReachesEveryOwner);
        add("hint-survives-a-power-cut", FIVE_NODES, HandoffScenarios::hintSurvivesPowerLoss);
        add("fallback-coordinates-again", FIVE_NODES, HandoffScenarios::fallbackCoordinatesAgainAfterDelivery);
        add("flapping-owner", FIVE_NODES, HandoffScenarios::flappingOwnerReceivesHints);
    }

    private void addDisks() {
        add("restored-from-a-backup", FIVE_NODES, DiskScenarios::restoredFromABackup);
        add("restored-after-a-mass-restart", THREE_NODES, DiskScenarios::restoredAfterAMassRestart);
        add("a-restored-disk-waits", THREE_NODES, DiskScenarios::restoredDiskWaitsForDeadOwner);
        add("older-disk-after-a-death", THREE_NODES, DiskScenarios::olderDiskAfterNodeDeclaredDead);
        add("two-copies-of-a-disk", FIVE_NODES, DiskCloneScenarios::twoIsolatedCopies);
        add("two-copies-raised-alike", FIVE_NODES, DiskCloneScenarios::twoCopiesThatRaiseTheirGeneration);
        add("mass-restart", FIVE_NODES, DiskScenarios::massRestart);
        add("disk-full-on-one-of-three", THREE_NODES, DiskScenarios::oneDiskIsFull);
        add("slow-disk", FIVE_NODES, DiskScenarios::slowDisk);
        add("failed-fsync", FIVE_NODES, DiskScenarios::failedFsync);
        add("flipped-bit", THREE_NODES, DiskScenarios::flippedBit);
        add("write-on-an-unreadable-copy", THREE_NODES, DiskScenarios::writeOnUnreadableCopy);
        add("damage-in-a-sealed-segment", THREE_NODES.withStore(4_096, 1 << 20), DiskScenarios::damageInASealedSegment);
    }

    private void addRanges() {
        add("range-after-a-missed-delete", THREE_NODES, RangeScenarios::deletedItemStaysDeleted);
        add("range-shortest-reach", THREE_NODES, RangeScenarios::roundEndsAtSmallestLastKey);
        add("range-ignores-hints", FIVE_NODES, RangeScenarios::rangeQueryIgnoresHints);
        add("list-ignores-hints", FIVE_NODES, RangeScenarios::listIgnoresHints);
    }

    private void addTimeAndMembership() {
        add("lww-stamps-grow", FIVE_NODES, TimeScenarios::timestampsFollowCausality);
        add("lww-stamps-grow-along-contexts", FIVE_NODES, TimeScenarios::timestampsFollowContextAlone);
        add("lww-late-first-try", FIVE_NODES, TimeScenarios::delayedFirstAttempt);
        add("lww-replaced-attempt", FIVE_NODES, StallScenarios::replacedAttempt);
        add("lww-forgotten-attempt", FIVE_NODES, StallScenarios::forgottenAttempt);
        add("read-after-a-long-pause", FIVE_NODES, StallScenarios::readAfterLongPause);
        add("forward-to-a-stalled-owner", FIVE_NODES, StallScenarios::forwardToStalledOwner);
        add("conditional-forward-to-a-stalled-owner", FIVE_NODES, StallScenarios::conditionalForwardToStalledOwner);
        add("forward-to-the-only-owner", FIVE_NODES, StallScenarios::forwardToOnlyOwner);
        add("forward-over-a-lost-connection", FIVE_NODES, StallScenarios::forwardOverLostConnection);
        add("clock-jump-on-lww", FIVE_NODES, TimeScenarios::clockJumpsByAnHour);
        add("expiry-removes-nothing", FIVE_NODES, TimeScenarios::fastClockRemovesNoValue);
        add("ten-minutes-late", FIVE_NODES, TimeScenarios::messagesTenMinutesLate);
        add("asymmetric-partition", FIVE_NODES, TimeScenarios::asymmetricPartition);
        add("paused-coordinator", FIVE_NODES, TimeScenarios::pausedCoordinator);
        add("the-dead-come-back", FIVE_NODES, MembershipScenarios::deadNodesRejoin);
        add("a-suspect-stays-an-owner", FIVE_NODES, MembershipScenarios::suspectedNodeRemainsOwner);
        scenarios.add(
                new NamedScenario("two-founders", FIVE_NODES, null, MembershipScenarios::bootstrapDuringPartition));
    }
}
