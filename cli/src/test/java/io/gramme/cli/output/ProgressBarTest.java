package io.gramme.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.cli.api.CliContext;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class ProgressBarTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private long seconds;
    private final ProgressBar bar = new ProgressBar(
            new CliContext(new PrintStream(err), new PrintStream(err)).console(),
            "clear b",
            "keys",
            () -> seconds * 1_000_000_000);

    @Test
    void logsOnceAMinuteWithTheRecentRateAndAnEstimatedTotal() {
        for (seconds = 1; seconds <= 120; seconds++) {
            // The job resumes at half of the keys, and gets twice as fast.
            long done = 100 * seconds + 100 * Math.max(0, seconds - 60);
            bar.showAt(done, 0.5 + done / 2e6);
        }

        assertThat(err.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "clear b  1%  6,000/1,000,000 keys  100 keys/s  ETA 2:45:40",
                        "clear b  2%  18,000/1,000,000 keys  200 keys/s  ETA 1:21:50");
    }

    @Test
    void formatsThePaceInANodesStatus() {
        ObjectNode status = Json.object();
        assertThat(ProgressBar.formatPace(status)).isEmpty();

        status.put("progress", 0.25).put("progressPerSecond", 0.001).put("remainingSeconds", 750);
        assertThat(ProgressBar.formatPace(status)).isEqualTo("25% done, 6.00% a minute, ETA 12:30");
    }
}
