package io.gramme.node.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.store.storage.engine.RecoveryProgress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecoveryReporterTest {
    private final List<String> probeMessages = new ArrayList<>();
    private final List<String> logMessages = new ArrayList<>();
    private long nowSeconds;
    private final RecoveryReporter reporter = new RecoveryReporter(
            new Clock() {
                @Override
                public long wallMillis() {
                    return 0;
                }

                @Override
                public long monotonicNanos() {
                    return nowSeconds * 1_000_000_000;
                }
            },
            probeMessages::add,
            logMessages::add);

    @Test
    void logsARebuildAtItsStartAndEveryTenSeconds() {
        for (int segmentsRead = 0; segmentsRead < 4; segmentsRead++) {
            reporter.accept(new RecoveryProgress(16, segmentsRead, 4, null));
            nowSeconds += 6;
        }

        assertThat(probeMessages).hasSize(4);
        assertThat(logMessages)
                .containsExactly(
                        "rebuilding 16 of 16 index groups, 0% done (0 of 4 log segments)",
                        "rebuilding 16 of 16 index groups, 50% done (2 of 4 log segments)");
    }

    @Test
    void logsNothingForAQuickStart() {
        reporter.accept(new RecoveryProgress(0, 0, 1, null));

        assertThat(logMessages).isEmpty();
    }
}
