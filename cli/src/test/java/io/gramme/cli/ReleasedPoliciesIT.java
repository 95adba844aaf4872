package io.gramme.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.InProcessCli.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs({OS.LINUX, OS.MAC})
class ReleasedPoliciesIT {
    @TempDir
    Path home;

    @TempDir
    Path backup;

    @ParameterizedTest
    @ValueSource(strings = {"0.7.0", "0.8.0"})
    void aNewClusterGetsThePoliciesOfAReleasedBackupButNotItsDroppedBucket(String release) throws IOException {
        ReleasedBackup.unpack(release, backup);
        try (RealNodes nodes = new RealNodes(home)) {
            succeed(nodes, "local up --nodes 1 --base-port " + nodes.basePort());

            succeed(
                    nodes,
                    "backup restore --all --latest -y --from %1$s/store --key-file %1$s/backup.key".formatted(backup));

            assertThat(succeed(nodes, "bucket show orders"))
                    .containsPattern("quota +1GiB")
                    .containsPattern("share +2")
                    .containsPattern("protected +true");
            assertThat(succeed(nodes, "export cart")).contains("cherries").doesNotContain("figs");
            assertThat(succeed(nodes, "bucket show old")).contains("dropped");
        }
    }

    private static String succeed(RealNodes nodes, String line) {
        Result result = InProcessCli.run(List.of((line + " -e 127.0.0.1:" + nodes.basePort()).split(" ")));
        assertThat(result.code()).as("%s", result).isZero();
        return result.out();
    }
}
