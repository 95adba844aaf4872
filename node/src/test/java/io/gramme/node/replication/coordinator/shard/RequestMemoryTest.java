package io.gramme.node.replication.coordinator.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.cluster.transport.ReplicaMessage.RequestState;
import io.gramme.ring.Key;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final long START = 1_800_000_000_000L;
    private static final Key KEY = Key.of("b", "k");

    @Test
    void reportsExactlyTheRequestsThatWereAnnounced() {
        RequestMemory memory = new RequestMemory(10_000, START);
        Random random = new Random(1);
        long[] fingerprints = random.longs(3_000).toArray();
        Set<String> announced = new HashSet<>();
        for (int millis = 0; millis < 60_000; millis += 10) {
            long fingerprint = fingerprints[random.nextInt(fingerprints.length)];
            Key item = KEY.item("s" + random.nextInt(2));

            assertThat(memory.announce(item, fingerprint, START + millis))
                    .isEqualTo(announced.add(item + "/" + fingerprint) ? RequestState.NEW : RequestState.ANNOUNCED);
        }
    }

    @Test
    void keepsARequestForTheWholeTimeOfItsRetries() {
        RequestMemory memory = new RequestMemory(10, START);
        memory.announce(KEY, 1, START);
        memory.announce(KEY, 2, START + 34_999);

        assertThat(memory.announce(KEY, 2, START + 34_999 + 70_000)).isEqualTo(RequestState.ANNOUNCED);
        assertThat(memory.announce(KEY, 1, START + 105_000)).isEqualTo(RequestState.NEW);
    }

    @Test
    void refusesAnnouncementsWhileItsGenerationIsFull() {
        RequestMemory memory = new RequestMemory(2, START);
        memory.announce(KEY, 1, START);
        memory.announce(KEY, 2, START);

        assertThat(memory.announce(KEY, 3, START)).isEqualTo(RequestState.UNKNOWN_AFTER_OVERFLOW);
        assertThat(memory.announce(KEY, 4, START + 35_000)).isEqualTo(RequestState.NEW);
    }
}
