package io.gramme.node.api.http.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.node.base.metrics.HttpMetrics;
import io.gramme.node.base.runtime.SeededRandomness;
import io.gramme.node.base.runtime.sim.SimClock;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.base.traces.Tracer;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class TimedRequestTest {
    private static final String TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736";

    private final SimClock clock = new SimClock(new SimLoop());

    private HttpExchange exchange(String traceparent) {
        Call call = (Call) Proxy.newProxyInstance(
                Call.class.getClassLoader(),
                new Class<?>[] {Call.class},
                (proxy, method, arguments) -> method.getName().equals("header") ? traceparent : null);
        return new HttpExchange(call, "r", HttpMetrics.NONE, clock);
    }

    @Test
    void reportsItsTraceIdEvenIfItIsNotSampled() {
        HttpExchange unsampled = exchange("00-" + TRACE_ID + "-00f067aa0ba902b7-00");
        assertThat(unsampled.timing().traceId(unsampled)).isEqualTo(TRACE_ID);
        HttpExchange untraced = exchange("anything");
        assertThat(untraced.timing().traceId(untraced)).isNull();
        Tracer tracer = new Tracer(new Tracer.Ports(span -> {}, clock, new SeededRandomness(1)), "n1", 1);
        untraced.timing().setSpan(tracer.startSpan(null, null));
        assertThat(untraced.timing().traceId(untraced)).hasSize(32);
        assertThat(untraced.timing().serverTiming())
                .contains("traceparent;desc=\"00-" + untraced.timing().traceId(untraced));
    }
}
