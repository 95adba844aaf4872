package io.gramme.chaos.system.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class KeyStateTest {
    private final KeyState key = new KeyState();

    @Test
    void detectsALostPut() {
        key.onPut(1, true);
        key.onPut(2, true);

        assertThat(key.violation(List.of(2))).isEmpty();
        assertThat(key.violation(List.of(1))).contains("overwritten");
        assertThat(key.violation(List.of())).contains("write 2 was acknowledged");
    }

    @Test
    void detectsALostDelete() {
        key.onPut(1, true);
        key.onDelete(true);

        assertThat(key.violation(List.of())).isEmpty();
        assertThat(key.violation(List.of(1))).contains("deleted");
    }

    @Test
    void acceptsEitherOutcomeOfAFailedWrite() {
        key.onPut(1, true);
        key.onPut(2, false);
        assertThat(key.violation(List.of(1))).isEmpty();
        assertThat(key.violation(List.of(2))).isEmpty();
        assertThat(key.violation(List.of())).isNotEmpty();

        key.onDelete(false);
        assertThat(key.violation(List.of())).isEmpty();
    }
}
