package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.store.storage.engine.RecoveryProgress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryReportsTest {
    private final List<String> probe = new ArrayList<>();
    private final List<String> log = new ArrayList<>();
    private long seconds;
    private final RecoveryReports reports = new RecoveryReports(
            new Clock() {
                @Override
                public long wallMillis() {
                    return 0;
                }

                @Override
                public long monotonicNanos() {
                    return seconds * 1_000_000_000;
                }
            },
            probe::add,
            log::add);

    @Test
    void logsARebuildAtItsStartAndEveryTenSeconds() {
        for (int read = 0; read < 4; read++) {
            reports.accept(new RecoveryProgress(16, read, 4, null));
            seconds += 6;
        }

        assertThat(probe).hasSize(4);
        assertThat(log)
                .containsExactly(
                        "rebuilding 16 of 16 index groups, 0% done (0 of 4 log segments)",
                        "rebuilding 16 of 16 index groups, 50% done (2 of 4 log segments)");
    }

    @Test
    void logsNothingForAQuickStart() {
        reports.accept(new RecoveryProgress(0, 0, 1, null));

        assertThat(log).isEmpty();
    }
}
