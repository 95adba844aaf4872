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
    private final Console console = new CliContext(new PrintStream(err), new PrintStream(err)).console();
    private final ProgressBar bar = new ProgressBar(console, "clear b", "keys", () -> seconds * 1_000_000_000);

    @Test
    void showsTheRecentRateAnEstimatedTotalAndAStall() {
        for (seconds = 1; seconds <= 120; seconds++) {
            // The job resumes at half of the keys, and gets twice as fast.
            long done = 100 * seconds + 100 * Math.max(0, seconds - 60);
            bar.showAt(done, 0.5 + done / 2e6);
            if (seconds % 60 == 0) {
                bar.draw();
            }
        }
        seconds = 180;
        bar.draw();
        bar.close();
        bar.draw();

        assertThat(err.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(
                        "clear b  0%  6,000/1,000,000  100 keys/s  ETA 2:45:40",
                        "clear b  1%  18,000/1,000,000  200 keys/s  ETA 1:21:50",
                        "clear b  1%  18,000/1,000,000  0 keys/s  ETA -");
    }

    @Test
    void fitsANarrowTerminalAndShowsNoRateAtFirst() {
        assertThat(new ProgressBar(console, "import", "KiB").formatLine(50, 200, 25, true))
                .isEqualTo("import  ██████░░░░░░░░░░░░░░░░░░ 25%  50/200  25 KiB/s  ETA 0:06");
        assertThat(new ProgressBar(console, "export orders", "keys").formatLine(25_000_000, 100_000_000, 10_000, true))
                .hasSizeLessThan(80)
                .endsWith("ETA 2:05:00");

        bar.show(1_000, 0);
        bar.draw();
        bar.close();
        assertThat(err.toString(StandardCharsets.UTF_8)).isEqualToIgnoringNewLines("clear b  1,000 keys  - keys/s");
    }

    @Test
    void aMessageReplacesTheLineOfTheBar() {
        console.drawProgress("bar");
        console.error("message");
        console.error("next");

        assertThat(err.toString(StandardCharsets.UTF_8)).containsIgnoringNewLines("bar\u001b[?7h\r\u001b[Kmessagenext");
    }

    @Test
    void formatsThePaceInANodesStatus() {
        ObjectNode status = Json.object();
        assertThat(ProgressBar.formatPace(status)).isEmpty();

        status.put("progress", 0.25).put("progressPerSecond", 0.001).put("remainingSeconds", 750);
        assertThat(ProgressBar.formatPace(status)).isEqualTo("25% done, 6.00% a minute, ETA 12:30");
    }
}
