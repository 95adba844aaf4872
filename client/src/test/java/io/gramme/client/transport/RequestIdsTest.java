package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RequestIdsTest {
    @Test
    void drawsNewRandomBitsAfterAPause() {
        assertThat(RequestIds.next(5000)).doesNotStartWith(RequestIds.next(0).substring(0, 18));
    }

    @Test
    void idsAreUniqueAndFormattedAsUuids() {
        Set<String> issued = new HashSet<>();
        for (int i = 0; i < 100_000; i++) {
            issued.add(RequestIds.next());
        }
        assertThat(issued).hasSize(100_000).allMatch(id -> id.length() == 36);
    }
}
