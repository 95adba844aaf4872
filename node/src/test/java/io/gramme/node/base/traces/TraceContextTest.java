package io.gramme.node.base.traces;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples and rules of W3C Trace Context, level 2, §3.2. */
class TraceContextTest {
    private static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";

    @Test
    void roundTripsATraceparent() {
        String text = "00-" + TRACE_ID + "-00f067aa0ba902b7-01";
        TraceContext context = TraceContext.of(text);
        assertThat(context)
                .isEqualTo(new TraceContext(0x4bf92f3577b34da6L, 0xa3ce929d0e0e4736L, 0xf067aa0ba902b7L, true));
        assertThat(context.text()).isEqualTo(text);
        assertThat(context.traceId()).isEqualTo(TRACE_ID);
    }

    /** Level 2 has a second flag; others may come. */
    @Test
    void onlyTheLowestFlagMeansSampled() {
        assertThat(TraceContext.of("00-" + TRACE_ID + "-00f067aa0ba902b7-03").sampled())
                .isTrue();
        assertThat(TraceContext.of("00-" + TRACE_ID + "-00f067aa0ba902b7-02").sampled())
                .isFalse();
        assertThat(TraceContext.of("00-" + TRACE_ID + "-00f067aa0ba902b7-00").text())
                .endsWith("-00");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"cc-" + TRACE_ID + "-00f067aa0ba902b7-01", "01-" + TRACE_ID + "-00f067aa0ba902b7-01-what-comes"})
    void readsTheKnownFieldsOfALaterVersion(String text) {
        assertThat(TraceContext.of(text).sampled()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "00",
                "00-" + TRACE_ID + "-00f067aa0ba902b7",
                "00-" + TRACE_ID + "-00f067aa0ba902b7-1",
                // More fields than version 00 has
                "00-" + TRACE_ID + "-00f067aa0ba902b7-01-more",
                "00-" + TRACE_ID + "-00f067aa0ba902b7-01.",
                "cc-" + TRACE_ID + "-00f067aa0ba902b7-01.more",
                // No version
                "ff-" + TRACE_ID + "-00f067aa0ba902b7-01",
                // All-zero ids
                "00-00000000000000000000000000000000-00f067aa0ba902b7-01",
                "00-" + TRACE_ID + "-0000000000000000-01",
                // Hex digits are lower-case
                "00-4BF92F3577B34DA6A3CE929D0E0E4736-00f067aa0ba902b7-01",
                "00-" + TRACE_ID + "-00f067aa0ba902bg-01",
                "00-" + TRACE_ID + "-+0f067aa0ba902b7-01",
                "00-" + TRACE_ID + "-00f067aa0ba902b7-zz",
                "00_" + TRACE_ID + "_00f067aa0ba902b7_01",
                // Two headers, as they are joined
                "00-" + TRACE_ID + "-00f067aa0ba902b7-01, 00-" + TRACE_ID + "-00f067aa0ba902b7-01"
            })
    void ignoresInvalidHeaders(String text) {
        assertThat(TraceContext.of(text)).isNull();
    }
}
