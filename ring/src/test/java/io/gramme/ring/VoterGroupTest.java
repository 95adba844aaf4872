package io.gramme.ring;

import static io.gramme.ring.RingFixture.ring;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VoterGroupTest {
    private static final Regions ONE_REGION = ring(8, 3, 3, 3).regions();

    @ParameterizedTest
    @CsvSource({"1,1", "2,1", "3,3", "6,3", "7,5", "20,5"})
    void hasOneThreeOrFiveVotersDependingOnClusterSize(int nodes, int size) {
        assertThat(ring(8, 3, nodes, 3).voters().nodes()).hasSize(size);
    }

    @Test
    void spreadsOverZones() {
        Ring ring = ring(8, 3, 9, 3);
        assertThat(ring.voters().nodes().stream()
                        .limit(3)
                        .map(node -> ring.members().at(node).zone()))
                .doesNotHaveDuplicates();
    }

    @Test
    void keepsLiveVotersAndReplacesDeadOnesByLiveMembers() {
        Members members = ring(8, 3, 6, 3).members();
        assertThat(VoterGroup.choose(members, ONE_REGION, List.of(1, 4, 5), Set.of())
                        .nodes())
                .containsExactly(1, 4, 5);
        VoterGroup next = VoterGroup.choose(members, ONE_REGION, List.of(1, 4, 5), Set.of(4));
        assertThat(next.nodes()).contains(1, 5).hasSize(3).doesNotContain(4);
    }

    @Test
    void neverChoosesAnInactiveMember() {
        Members members = ring(8, 3, 5, 3).members();
        Member leaving = members.all().get(2).withState(MemberState.LEAVING);
        assertThat(VoterGroup.choose(members.with(List.of(leaving)), ONE_REGION, List.of(0, 1, 2), Set.of())
                        .nodes())
                .hasSize(3)
                .doesNotContain(2);
    }

    @Test
    void keepsItsSizeWithDeadMembersWhenLiveOnesRunOut() {
        Members members = ring(8, 3, 4, 3).members();
        assertThat(VoterGroup.choose(members, ONE_REGION, List.of(0, 1, 2), Set.of(0, 1, 3))
                        .nodes())
                .contains(2)
                .hasSize(3);
    }

    @Test
    void survivesTheLossOfAMinority() {
        VoterGroup three = new VoterGroup(List.of(0, 1, 2));
        assertThat(three.hasMajorityWithout(Set.of(2, 9))).isTrue();
        assertThat(three.hasMajorityWithout(Set.of(1, 2))).isFalse();
        assertThat(new VoterGroup(List.of(0, 1, 2, 3, 4)).hasMajorityWithout(Set.of(1, 2)))
                .isTrue();
    }
}
