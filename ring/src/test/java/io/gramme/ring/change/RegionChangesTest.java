package io.gramme.ring.change;

import static io.gramme.ring.RegionFixture.index;
import static io.gramme.ring.RegionFixture.node;
import static io.gramme.ring.RegionFixture.nodesOf;
import static io.gramme.ring.RegionFixture.ring;
import static io.gramme.ring.RegionFixture.voterCounts;
import static io.gramme.ring.RingFixture.changed;
import static io.gramme.ring.RingFixture.commit;
import static io.gramme.ring.RingFixture.plan;
import static io.gramme.ring.RingFixture.refusalOf;
import static io.gramme.ring.RingFixture.switchAll;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.ring.Refusal;
import io.gramme.ring.Refusal.Reason;
import io.gramme.ring.RegionState;
import io.gramme.ring.Ring;
import io.gramme.ring.RingFixture;
import io.gramme.ring.codec.Decoded;
import io.gramme.ring.codec.RingCodec;
import io.gramme.ring.plan.Edit;
import io.gramme.ring.plan.Plan;
import io.gramme.ring.plan.PlanRequest;
import io.gramme.ring.plan.Planner;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RegionChangesTest {
    private static final int EU = 0;
    private static final int US = 1;
    private static final Set<Integer> NONE = Set.of();

    private static Refusal refusal(Ring ring, Edit... edits) {
        return refusalOf(Planner.plan(ring, PlanRequest.of(edits)));
    }

    private static Ring withUsFilling() {
        return commit(
                ring(3), new Edit.AddRegion("us", 2), new Edit.Join(node(100, "us")), new Edit.Join(node(101, "us")));
    }

    @Test
    void ownersAndFallbacksStayInTheirRegion() {
        Ring us = ring(4, 5).seenFromRegion(US);
        for (int p = 0; p < 16; p++) {
            assertThat(nodesOf(us, US))
                    .containsExactlyInAnyOrder(
                            IntStream.concat(Arrays.stream(us.current(p).toArray()), Arrays.stream(us.fallbacks(p)))
                                    .boxed()
                                    .toArray(Integer[]::new));
            assertThat(us.ownersInAllRegions(p))
                    .hasSize(6)
                    .contains(us.current(p).toArray());
        }
    }

    @Test
    void dividesTheVotersAmongTheServingRegions() {
        assertThat(voterCounts(ring(3, 3))).containsExactly(3L, 2L);
        assertThat(voterCounts(ring(3, 1))).containsExactly(3L, 0L);
        assertThat(voterCounts(ring(2, 3))).containsExactly(2L, 1L);
        assertThat(voterCounts(ring(1, 3))).containsExactly(1L, 0L);
        assertThat(voterCounts(ring(3, 3, 3))).containsExactly(2L, 2L, 1L);
        assertThat(voterCounts(ring(2, 1, 1))).containsExactly(1L, 1L, 1L);
        assertThat(voterCounts(commit(ring(3, 3), new Edit.SetHome(US)))).containsExactly(2L, 3L);
        assertThat(voterCounts(withUsFilling())).containsExactly(3L, 0L);
    }

    @Test
    void aRegionThatIsCutOffKeepsItsVoters() {
        Ring ring = ring(5, 3);
        Ring next = changed(
                RingChanges.updateAddresses(ring, index(ring, "n0"), RingFixture.addresses(9), nodesOf(ring, US)));

        assertThat(next.voters()).isEqualTo(ring.voters());
    }

    @Test
    void addingARegionMakesOlderCoordinatorsStaleEverywhere() {
        Ring ring = withUsFilling();

        assertThat(ring.seenFromRegion(US).region().state()).isEqualTo(RegionState.FILLING);
        for (int p = 0; p < 16; p++) {
            assertThat(ring.seenFromRegion(US).current(p).size()).isEqualTo(2);
            assertThat(ring.current(p)).isEqualTo(ring(3).current(p));
            assertThat(ring.changedAt(p)).isEqualTo(ring.epoch().packed());
        }
        Ring opened = changed(RegionChanges.open(ring, US, NONE));
        assertThat(opened.seenFromRegion(US).region().isServing()).isTrue();
        assertThat(voterCounts(opened)).containsExactly(3L, 2L);
    }

    @Test
    void addsOneRegionAtATime() {
        assertThat(refusal(withUsFilling(), new Edit.AddRegion("za", 1), new Edit.Join(node(200, "za")))
                        .text())
                .contains("region us is filling");
    }

    @Test
    void aRemovedHomeRegionLeavesNothingBehind() {
        Ring ring = ring(3, 3);
        Ring leaving = commit(ring, new Edit.RemoveRegion(EU, false));
        assertThat(leaving.regions().home().name()).isEqualTo("us");
        assertThat(voterCounts(leaving)).containsExactly(0L, 3L);

        Ring after = changed(RegionChanges.drop(leaving, EU, NONE));
        assertThat(after.regions().names()).isEqualTo("us");
        assertThat(after.members().departed()).hasSize(3);
        assertThat(after.ownership().current())
                .isEqualTo(ring.seenFromRegion(US).ownership().current());
        assertThat(refusal(after, new Edit.RemoveRegion(US, true)).reason()).isEqualTo(Reason.NO_NODES);
    }

    @Test
    void aLostRegionNeedsANewTermOnlyIfItHeldTheMajority() {
        Ring ring = changed(RingChanges.enableStrongKeys(ring(3, 3), NONE));
        assertThat(refusalOf(Recovery.loseRegion(ring, US, NONE)).reason()).isEqualTo(Reason.GROUP_HAS_MAJORITY);
        assertThat(commit(ring, new Edit.RemoveRegion(US, true)).level()).isEqualTo(ring.level());

        Ring after = changed(Recovery.loseRegion(ring, EU, NONE));
        assertThat(after.epoch()).isEqualTo(ring.epoch().nextTerm());
        assertThat(after.voters().nodes()).containsExactlyInAnyOrderElementsOf(nodesOf(ring, US));
        assertThat(after.level().strongSince()).isEqualTo(after.epoch().number());
    }

    @Test
    void aPlanChangesOnlyTheRegionOfItsNodes() {
        Ring ring = ring(3, 3);
        Ring next = commit(ring, new Edit.Join(node(103, "us")));

        assertThat(next.ownership()).isEqualTo(ring.ownership());
        assertThat(next.seenFromRegion(US).ownership().movingCount()).isPositive();
        assertThat(refusal(ring, new Edit.Join(node(3, "eu")), new Edit.Join(node(103, "us")))
                        .text())
                .contains("eu and us");
        assertThat(refusal(ring, new Edit.Join(node(3, ""))).text()).contains("node.region");
        assertThat(refusal(ring, new Edit.Join(node(3, "za"))).text()).contains("plan region add");
        assertThat(refusal(ring, new Edit.Replace(index(ring, "n0"), node(103, "us")))
                        .text())
                .contains("eu and us");
    }

    @Test
    void aPlanIsSupersededByAChangeOfTheRegions() {
        Ring ring = ring(3, 3);
        Plan plan = plan(ring, new Edit.Join(node(103, "us")));

        assertThat(plan.isValidFor(commit(ring, new Edit.RenameRegion(EU, "west"))))
                .isFalse();
        assertThat(plan.isValidFor(commit(ring, new Edit.SetReplicas(EU, 2)))).isFalse();
        assertThat(plan.isValidFor(changed(RingChanges.enableStrongKeys(ring, NONE))))
                .isTrue();
    }

    @Test
    void changesNThroughLongerOrShorterTargets() {
        Ring growing = commit(ring(5), new Edit.SetReplicas(EU, 5));
        assertThat(growing.current(0).size()).isEqualTo(3);
        assertThat(growing.target(0).size()).isEqualTo(5);
        assertThat(changed(RingChanges.cancel(growing, NONE)).shape().replicas())
                .isEqualTo(3);

        Ring shrinking = commit(switchAll(growing), new Edit.SetReplicas(EU, 2));
        assertThat(changed(RingChanges.cancel(shrinking, NONE)).shape().replicas())
                .isEqualTo(5);
        assertThat(switchAll(shrinking).current(0).size()).isEqualTo(2);
    }

    @Test
    void aCancelledReplacementKeepsTheNOfARegionWithFewerNodes() {
        Ring ring = ring(2);
        Ring replacing = commit(ring, new Edit.Replace(index(ring, "n0"), node(2, "eu")));
        Ring halfway = changed(RingChanges.switchPartitions(replacing, List.of(0), NONE));

        assertThat(changed(RingChanges.cancel(halfway, NONE)).shape().replicas())
                .isEqualTo(3);
    }

    @Test
    void refusesACancelThatLeavesARegionWithoutActiveMembers() {
        for (int region : List.of(EU, US)) {
            Ring ring = ring(1, 1);
            Set<Integer> owners = nodesOf(ring, region);
            String name = ring.seenFromRegion(region).region().name();
            Ring joining = commit(ring, new Edit.Join(node(7, name)));
            Ring withoutOwners = changed(Recovery.markLost(joining, owners, NONE));

            Refusal refusal = refusalOf(RingChanges.cancel(withoutOwners, NONE));
            assertThat(refusal.reason()).isEqualTo(Reason.NO_NODES);
            assertThat(refusal.text()).contains("region " + name);
        }
    }

    @Test
    void noneOfThreeRegionsHasAMajorityOfTheVoters() {
        assertThat(voterCounts(ring(3, 1, 1))).containsExactly(1L, 1L, 1L);
        assertThat(voterCounts(ring(1, 5, 1))).containsExactly(1L, 1L, 1L);
        assertThat(voterCounts(ring(3, 2, 1))).containsExactly(2L, 2L, 1L);
    }

    @Test
    void rejectsAnNThatIsInvalidOrTooLargeOrBelowItsFeatureLevel() {
        assertThat(refusal(ring(3), new Edit.SetReplicas(EU, 8)).text()).contains("allowed 1..7");
        assertThat(refusal(ring(3), new Edit.SetReplicas(EU, 4)).reason()).isEqualTo(Reason.TOO_FEW_NODES);
        assertThat(refusal(RingFixture.ring(16, 3, 5, 1), new Edit.SetReplicas(EU, 5))
                        .text())
                .contains("feature level 4");
    }

    @Test
    void theEncodingDoesNotDependOnTheViewpoint() {
        Ring moving = commit(commit(ring(3, 4, 1), new Edit.SetHome(US)), new Edit.SetReplicas(US, 2));
        for (Ring ring : List.of(moving, withUsFilling(), commit(ring(3, 3), new Edit.RemoveRegion(EU, false)))) {
            byte[] bytes = RingCodec.encode(ring.seenFromRegion(EU));

            assertThat(bytes[0]).isEqualTo((byte) 4);
            assertThat(RingCodec.encode(ring.seenFromRegion(US))).isEqualTo(bytes);
            assertThat(RingCodec.decode(bytes)).isEqualTo(new Decoded.Valid<>(ring.seenFromHome()));
            for (int length = 0; length < bytes.length; length++) {
                assertThat(RingCodec.decode(Arrays.copyOf(bytes, length))).isInstanceOf(Decoded.Invalid.class);
            }
        }
    }
}
