package io.gramme.node.base.traces;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.runtime.Clock;
import io.gramme.node.base.runtime.SeededRandomness;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TracerTest {
    private static final String SAMPLED = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01";

    private final List<Span> spans = new ArrayList<>();
    private final Clock clock = new Clock() {
        @Override
        public long wallMillis() {
            return 1_700_000_000_000L;
        }

        @Override
        public long monotonicNanos() {
            return -500;
        }
    };

    private Tracer tracer(double ratio) {
        return new Tracer(new Tracer.Ports(spans::add, clock, new SeededRandomness(5)), "n1", ratio);
    }

    @Test
    void followsTheCallersSampledFlag() {
        assertThat(tracer(0).startSpan(SAMPLED, null)).isNotNull();
        assertThat(tracer(1).startSpan(SAMPLED.replaceFirst("1$", "0"), null)).isNull();
        assertThat(Tracer.OFF.startSpan(SAMPLED, null)).isNull();
        assertThat(Tracer.OFF.isEnabled()).isFalse();
    }

    @Test
    void samplesAFractionOfOtherRequests() {
        Tracer tracer = tracer(0.1);
        int sampledCount = 0;
        for (int i = 0; i < 10_000; i++) {
            sampledCount += tracer.startSpan(i % 2 == 0 ? null : "nonsense", null) == null ? 0 : 1;
        }
        assertThat(sampledCount).isBetween(900, 1_100);
        assertThat(tracer(0).startSpan(null, null)).isNull();
        assertThat(tracer(1).startSpan(null, null)).isNotNull();
    }

    @Test
    void continuesTheCallersTraceOrStartsANewOne() {
        Tracer tracer = tracer(1);
        tracer.startSpan(SAMPLED, null).end("GET", 0, 1, Map.of(), null);
        tracer.startSpan("00-" + "0".repeat(32) + "-00f067aa0ba902b7-01", null).end("GET", 0, 1, Map.of(), null);
        assertThat(spans.get(0).context().traceId()).isEqualTo("4bf92f3577b34da6a3ce929d0e0e4736");
        assertThat(spans.get(0).parentId()).isEqualTo(0xf067aa0ba902b7L);
        assertThat(spans.get(1).context().traceId())
                .isNotEqualTo(spans.get(0).context().traceId());
        assertThat(spans.get(1).parentId()).isZero();
    }

    @Test
    void distinguishesLocalStepsFromRemoteCallsAndKeepsTheirTimes() {
        OpenSpan request = tracer(1).startSpan(null, null);
        request.startRequestChild("n2").end("write n2", 500, 900, Map.of(), "unreachable");
        request.startRequestChild("n1").end("write n1", 500, 400, Map.of(), null);
        request.end("PUT", -500, 1_500, Map.of(), null);
        Span remote = spans.get(0);
        Span local = spans.get(1);
        Span root = spans.get(2);
        assertThat(List.of(remote.kind(), local.kind(), root.kind()))
                .containsExactly(Span.Kind.CLIENT, Span.Kind.INTERNAL, Span.Kind.SERVER);
        assertThat(root.startNanos()).isEqualTo(1_700_000_000_000_000_000L);
        assertThat(remote.startNanos() - root.startNanos()).isEqualTo(1_000);
        assertThat(remote.endNanos() - remote.startNanos()).isEqualTo(400);
        assertThat(local.endNanos()).isEqualTo(local.startNanos());
        assertThat(remote.parentId()).isEqualTo(root.context().spanId());
        assertThat(remote.error()).isEqualTo("unreachable");
    }

    @Test
    void spansOfATraceHaveDistinctIds() {
        OpenSpan request = tracer(1).startSpan(null, null);
        Set<Long> ids = new HashSet<>();
        ids.add(request.context().spanId());
        for (int i = 0; i < 1_000; i++) {
            OpenSpan step = request.startLocalChild();
            ids.add(step.context().spanId());
            ids.add(step.startLocalChild().context().spanId());
        }
        assertThat(ids).hasSize(2_001);
    }

    @Test
    void keepsTheCallersTraceStateInTheSpansOfTheRequest() {
        tracer(1).startSpan(SAMPLED, "ot=th:8").startLocalChild().end("child", 0, 1, Map.of(), null);
        tracer(1).startSpan(null, "ot=th:8").end("without a traceparent", 0, 1, Map.of(), null);
        tracer(1).startSpan(SAMPLED, "a=" + "x".repeat(511)).end("too long", 0, 1, Map.of(), null);
        assertThat(spans).extracting(Span::traceState).containsExactly("ot=th:8", "", "");
    }
}
