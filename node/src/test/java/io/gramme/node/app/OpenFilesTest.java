package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.node.app.OpenFiles.ConnectionLimits;
import org.junit.jupiter.api.Test;

class OpenFilesTest {
    @Test
    void keepsTheConfiguredBoundIfTheLimitAllows() throws Exception {
        assertThat(new OpenFiles(65_536, 100).allocate(500, 10_000).clients()).isEqualTo(10_000);
        assertThat(new OpenFiles(Long.MAX_VALUE, 0).allocate(500, 1_000_000).clients())
                .isEqualTo(1_000_000);
    }

    @Test
    void neverAllocatesTheDescriptorsThatTheStoreNeeds() throws Exception {
        for (int limit = 200; limit < 20_000; limit += 37) {
            OpenFiles files = new OpenFiles(limit, 80);
            ConnectionLimits limits = files.allocate(10, 10_000);
            int extraClients = limits.clients() / 2;
            assertThat(80 + 10 + limits.clients() + extraClients + limits.admin() + limits.peers())
                    .as("limit " + limit)
                    .isLessThanOrEqualTo(limit - 64);
            assertThat(Math.min(limits.clients(), Math.min(limits.admin(), limits.peers())))
                    .isPositive();
        }
    }

    @Test
    void refusesALimitThatNoNodeCanRunWith() {
        assertThatThrownBy(() -> new OpenFiles(128, 80).allocate(10, 10_000))
                .hasMessageContaining("128")
                .hasMessageContaining("ulimit -n");
    }

    @Test
    void readsTheLimitAndUsageOfTheProcess() {
        OpenFiles current = OpenFiles.current();
        assertThat(current.limit()).isGreaterThan(current.open());
        assertThat(current.explain("the disk fails")).isEqualTo("the disk fails");
    }

    @Test
    void descriptorExhaustionIsNotBlamedOnTheDisk() {
        for (OpenFiles files : new OpenFiles[] {new OpenFiles(256, 255), new OpenFiles(256, -1)}) {
            assertThat(files.explain("the free disk space could not be determined"))
                    .startsWith("this process has reached its limit of 256 open files")
                    .contains("ulimit -n");
        }
    }
}
