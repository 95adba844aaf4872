package io.gramme.cli.data;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ServerTimingTest {
    @Test
    void printsEachPhaseAndTheTraceOfATracedRequest() {
        String header = "queue;dur=0.009, read;desc=\"n3: no answer yet\";dur=1.109, total;dur=4.385, "
                + "traceparent;desc=\"00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01\"";
        assertThat(ServerTiming.lines(header))
                .containsExactly(
                        "time queue 0.009 ms",
                        "time read n3: no answer yet 1.109 ms",
                        "time total 4.385 ms",
                        "trace 4bf92f3577b34da6a3ce929d0e0e4736");
    }
}
