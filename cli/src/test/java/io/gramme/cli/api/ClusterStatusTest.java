package io.gramme.cli.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.output.Json;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The status must be readable from nodes of older and newer releases. */
class ClusterStatusTest {
    @Test
    void readsAnOlderStatusThatLacksFields() throws IOException {
        ClusterStatus status = ClusterStatus.of(Json.read("""
                {"members":[{"name":"n1","state":"dead"}],"reasons":["n1 is dead"]}"""));
        assertThat(status.featureLevel()).isZero();
        assertThat(status.strongKeys()).isNull();
        assertThat(status.membership().regions()).isEmpty();
        assertThat(status.reasons()).containsExactly("n1 is dead");
        assertThat(status.members()).singleElement().satisfies(member -> {
            assertThat(member.region()).isEmpty();
            assertThat(member.isBeingRemoved()).isFalse();
            assertThat(member.pendingHints()).isEqualTo(-1);
        });
    }

    @Test
    void readsANewerStatusWithUnknownFieldsAndStates() throws IOException {
        ClusterStatus status = ClusterStatus.of(Json.read("""
                {"strongKeys":false,"future":{},"members":[{"name":"n1","state":"paused","future":[1]}],
                 "reasons":["n1 is paused"],"troubles":[{"member":"n1","text":"n1 is paused","future":1}]}"""));
        assertThat(status.strongKeys()).isFalse();
        assertThat(status.members()).extracting(Member::state).containsExactly("paused");
        assertThat(status.problems())
                .extracting(ClusterStatus.MemberProblem::text)
                .containsExactly("n1 is paused");
        assertThat(status.reasons()).isEmpty();
    }
}
