package io.gramme.chaos.system.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class HostsOptionsTest {
    @Test
    void parsesScenariosAndSeconds() {
        HostsOptions options = HostsOptions.parse(List.of("--scenes", "cut,loss", "--seconds", "7"));
        assertThat(options).isEqualTo(new HostsOptions(List.of("cut", "loss"), 7));
        assertThat(options.includes("loss")).isTrue();
        assertThat(options.includes("delay")).isFalse();
        assertThat(HostsOptions.parse(List.of()).includes("delay")).isTrue();
    }

    @Test
    void rejectsInvalidArguments() {
        for (List<String> args : List.of(
                List.of("--seconds"), List.of("--seconds", "0"), List.of("--scenes", "cut,x"), List.of("x", "1"))) {
            assertThatThrownBy(() -> HostsOptions.parse(args)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
