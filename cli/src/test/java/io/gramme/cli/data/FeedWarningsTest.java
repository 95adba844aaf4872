package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.cli.output.Console;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FeedWarningsTest {
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final FeedWarnings warnings = new FeedWarnings(new Console(
            new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            () -> new Console.Options(Console.Format.table, false, false, true)));

    private void receivePage(int atSeconds, int behindSeconds, String... unresponsive) {
        warnings.onPage(Duration.ofSeconds(behindSeconds), List.of(unresponsive), TimeUnit.SECONDS.toNanos(atSeconds));
    }

    private List<String> lines() {
        return err.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void ignoresAQuickCatchUpAndOneUnresponsiveMember() {
        receivePage(0, 3600, "n3");
        receivePage(1, 3601, "n3");
        receivePage(2, 0, "n3");
        receivePage(60, 2, "n3");
        assertThat(lines()).isEmpty();
    }

    @Test
    void reportsAStallOnceAndThenItsEnd() {
        receivePage(10, 10, "n2", "n3");
        receivePage(15, 15, "n2", "n3");
        // A new connection reports no unresponsive members yet.
        receivePage(16, 16);
        receivePage(20, 20, "n2", "n3");
        receivePage(25, 0, "n3");
        receivePage(30, 2, "n3");
        assertThat(lines())
                .containsExactly(
                        "! the feed is 15 s behind, with no response from n2, n3; it stalls while a partition lacks a"
                                + " majority of its owners",
                        "the feed has caught up");
    }

    @Test
    void reportsEachDisconnectionOnce() {
        warnings.onDisconnected("refused");
        warnings.onDisconnected("refused");
        receivePage(0, 0);
        warnings.onDisconnected("draining");
        assertThat(lines())
                .containsExactly(
                        "! no node serves the feed; retrying: refused",
                        "the feed has reconnected",
                        "! no node serves the feed; retrying: draining");
    }
}
