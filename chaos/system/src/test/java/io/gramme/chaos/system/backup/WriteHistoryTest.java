package io.gramme.chaos.system.backup;

import static io.gramme.chaos.system.backup.WriteHistory.ABSENT;
import static io.gramme.chaos.system.backup.WriteHistory.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.chaos.system.backup.WriteHistory.Point;
import io.gramme.chaos.system.backup.WriteHistory.Write;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class WriteHistoryTest {
    private static final Point POINT = new Point(200, 100);

    private final WriteHistory history = new WriteHistory();

    private boolean allows(Long... values) {
        return history.violations(values.length == 0 ? Map.of() : Map.of("k", List.of(values)), key -> POINT)
                .isEmpty();
    }

    @Test
    void requiresTheLastWriteBeforeTheCompletenessTime() {
        history.add("k", new Write(1, 10, 20));
        history.add("k", new Write(2, 30, 99));

        assertThat(allows(2L)).isTrue();
        assertThat(allows(1L)).isFalse();
        assertThat(allows(1L, 2L)).isFalse();
        assertThat(allows(2L, 2L)).isFalse();
        assertThat(allows()).isFalse();
    }

    @Test
    void rejectsAKeyThatWasDeletedOrNeverWritten() {
        assertThat(allows(1L)).isFalse();
        history.add("k", new Write(1, 10, 20));
        history.add("k", new Write(ABSENT, 30, 40));

        assertThat(allows()).isTrue();
        assertThat(allows(1L)).isFalse();
    }

    @Test
    void allowsLaterWritesOnlyIfTheyWereSentByTheRestoredTime() {
        history.add("k", new Write(1, 10, 20));
        history.add("k", new Write(2, 200, 210));
        history.add("k", new Write(3, 211, 220));
        history.add("k", new Write(ABSENT, 230, 240));

        assertThat(allows(1L)).isTrue();
        assertThat(allows(2L)).isTrue();
        assertThat(allows(3L)).isFalse();
        assertThat(allows()).isFalse();
    }

    @Test
    void allowsAFailedWriteWithoutRequiringIt() {
        history.add("k", new Write(1, 10, NEVER));
        history.add("k", new Write(2, 30, 40));

        assertThat(allows(2L)).isTrue();
        assertThat(allows(1L, 2L)).isTrue();
        assertThat(allows()).isFalse();
    }
}
