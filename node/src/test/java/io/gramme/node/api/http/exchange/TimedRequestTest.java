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
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";

    private final SimClock clock = new SimClock(new SimLoop());

    private HttpExchange exchange(String traceparent) {
        Call call = (Call) Proxy.newProxyInstance(
                Call.class.getClassLoader(),
                new Class<?>[] {Call.class},
                (proxy, method, arguments) -> method.getName().equals("header") ? traceparent : null);
        return new HttpExchange(call, "r", HttpMetrics.NONE, clock);
    }

    @Test
    void namesItsTraceEvenIfItIsNotSampled() {
        HttpExchange unsampled = exchange("00-" + TRACE + "-00f067aa0ba902b7-00");
        assertThat(unsampled.timed().trace(unsampled)).isEqualTo(TRACE);
        HttpExchange none = exchange("anything");
        assertThat(none.timed().trace(none)).isNull();
        Tracer tracer = new Tracer(new Tracer.Ports(span -> {}, clock, new SeededRandomness(1)), "n1", 1);
        none.timed().trace(tracer.begin(null, null));
        assertThat(none.timed().trace(none)).hasSize(32);
        assertThat(none.timed().text())
                .contains("traceparent;desc=\"00-" + none.timed().trace(none));
    }
}
