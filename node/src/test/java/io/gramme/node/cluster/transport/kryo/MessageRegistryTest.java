package io.gramme.node.cluster.transport.kryo;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.ReplicaMessage.ReplicaWrite;
import io.gramme.node.cluster.transport.TraceMessage.Traced;
import io.gramme.ring.FeatureLevel;
import java.util.List;
import org.junit.jupiter.api.Test;

class MessageRegistryTest {
    /** The messages of release 0.1.0, and 208 to 241, whose senders handle a refusal. This list must not grow. */
    private static final List<Integer> FIRST_LEVEL_MESSAGES = List.of(
            16, 17, 18, 19, 20, 21, 22, 32, 33, 48, 49, 64, 65, 80, 81, 96, 97, 98, 99, 112, 113, 128, 129, 130, 131,
            132, 133, 134, 144, 145, 146, 147, 148, 149, 150, 151, 152, 153, 160, 161, 162, 163, 164, 165, 166, 176,
            177, 178, 179, 192, 193, 208, 209, 224, 225, 226, 227, 240, 241);

    @Test
    void requiresAHigherLevelForEveryNewMessage() {
        assertThat(MessageRegistry.ENTRIES.stream()
                        .filter(entry -> MessageRegistry.maySend(entry.type(), FeatureLevel.FIRST))
                        .map(MessageRegistry.Entry::number))
                .containsExactlyInAnyOrderElementsOf(FIRST_LEVEL_MESSAGES);
    }

    @Test
    void allowsEveryMessageAtTheNewestLevel() {
        assertThat(MessageRegistry.ENTRIES)
                .allMatch(entry -> MessageRegistry.maySend(entry.type(), FeatureLevel.SUPPORTED));
    }

    @Test
    void allowsTracedRequestsFromLevelThree() {
        assertThat(MessageRegistry.maySend(ReplicaWrite.class, level(2))).isTrue();
        assertThat(MessageRegistry.maySend(Traced.class, level(2))).isFalse();
        assertThat(MessageRegistry.maySend(Traced.class, level(3))).isTrue();
    }

    @Test
    void requiresEncryptionFromLevelTwo() {
        assertThat(level(1).allows(FeatureLevel.ENCRYPTION)).isFalse();
        assertThat(level(2).allows(FeatureLevel.ENCRYPTION)).isTrue();
    }

    private static FeatureLevel level(int number) {
        return FeatureLevel.SUPPORTED.atMost(number);
    }
}
