package io.gramme.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class FeatureLevelTest {
    @Test
    void membersThatAdvertiseNothingSupportTheFirstLevel() {
        assertThat(FeatureLevel.fromFeatureBits(0)).isEqualTo(1);
        assertThat(FeatureLevel.FIRST.featureBits()).isZero();
    }

    @Test
    void everyLevelIsReadBackFromItsBits() {
        for (int number = 2; number <= FeatureLevel.MAX; number++) {
            assertThat(FeatureLevel.fromFeatureBits(new FeatureLevel(number, "x").featureBits()))
                    .isEqualTo(number);
        }
        assertThat(FeatureLevel.fromFeatureBits(-1)).isEqualTo(FeatureLevel.MAX);
        assertThat(FeatureLevel.fromFeatureBits(0b101)).isEqualTo(2);
    }

    @Test
    void aLevelIsCappedAtTheLevelThatOthersSupport() {
        FeatureLevel third = new FeatureLevel(3, "0.3");
        assertThat(third.atMost(7)).isEqualTo(third);
        assertThat(third.atMost(2)).isEqualTo(new FeatureLevel(2, "0.3"));
        assertThat(third.atMost(1)).isEqualTo(FeatureLevel.FIRST);
    }

    @Test
    void theRefusalNamesTheFirstCompatibleRelease() {
        assertThat(FeatureLevel.SUPPORTED.number()).isEqualTo(FeatureLevel.NEWEST);
        assertThat(FeatureLevel.SUPPORTED.unsupportedMessage(1)).endsWith("start release 0.9.0 or a newer one");
    }

    @Test
    void aReleaseIsNamedFromTheSecondLevelOn() {
        assertThatThrownBy(() -> new FeatureLevel(2, "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new FeatureLevel(1, "0.1")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new FeatureLevel(2, "a\nb")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> new FeatureLevel(0, "")).isInstanceOf(IllegalArgumentException.class);
    }
}
