package io.gramme.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CliDirectoryTest {
    @Test
    void usesTheHomeVariableOnlyForAUserWithoutAPasswdEntry() {
        assertThat(CliDirectory.home("?", "/srv/app"))
                .isEqualTo(Path.of("/srv/app").toAbsolutePath());
        assertThat(CliDirectory.home("?", null)).isEqualTo(Path.of("").toAbsolutePath());
        assertThat(CliDirectory.home("/home/app", "/srv/app")).isEqualTo(Path.of("/home/app"));
    }
}
