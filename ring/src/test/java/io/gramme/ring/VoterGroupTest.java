package io.gramme.ring;

import static io.gramme.ring.RingFixture.ring;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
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

    /** Member i is in the zone at position i. Voters, dead and steady members are lists of digits. */
    @ParameterizedTest
    @CsvSource({
        "aaaaa, 012, 1, 0234, 023",
        "aaaaa, 012, 1, 024,  024",
        "aaaaa, 012, 1, 02,   012",
        "aaaaa, 012, 9, 0234, 012",
        "abcabc, 012, 2, 01345, 015",
        "abcabc, 012, 25, 0134, 012",
        "abcabc, 013, 9, 012345, 123",
        "abcabc, 013, 3, 01245, 012",
        "abcabc, 013, 9, 0134, 013"
    })
    void exchangesADeadVoterWithoutLosingAZoneAndSpreadsAgain(
            String zones, String voters, String dead, String steady, String expected) {
        List<Member> members = IntStream.range(0, zones.length())
                .mapToObj(
                        i -> RingFixture.node(i, zones.substring(i, i + 1), 100).toMember(i))
                .toList();
        VoterGroup group = new VoterGroup(digits(voters));

        VoterGroup improved = group.improve(members, Set.copyOf(digits(dead)), Set.copyOf(digits(steady)))
                .orElse(group);

        assertThat(improved.nodes()).isEqualTo(digits(expected));
        assertThat(improved.improve(members, Set.copyOf(digits(dead)), Set.copyOf(digits(steady))))
                .isEmpty();
    }

    private static List<Integer> digits(String text) {
        return text.chars().mapToObj(Character::getNumericValue).toList();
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
