package io.gramme.node.cluster.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.gossip.MemberFlag;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ConditionTest {
    @Test
    void everyGossipFlagIsAConditionExceptTheInternalOnes() {
        assertThat(Arrays.stream(Condition.values()).map(Enum::name))
                .containsExactlyElementsOf(Arrays.stream(MemberFlag.values())
                        .filter(flag -> flag != MemberFlag.ABSTAINS_AS_VOTER && flag != MemberFlag.ZONE_HAS_REGION)
                        .map(Enum::name)
                        .toList());
    }
}
