package io.gramme.node.app;

import io.gramme.node.base.config.GrammeConfig;
import io.gramme.node.base.metrics.TraceMetrics;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.Timers;
import io.gramme.node.base.runtime.nio.ThreadExecutor;
import io.gramme.node.base.traces.SpanQueue;
import io.gramme.node.base.traces.SpanSender;
import io.gramme.node.base.traces.SpanSink;
import io.gramme.node.base.traces.Tracer;
import io.gramme.node.base.traces.http.CollectorClient;
import io.gramme.node.base.traces.otlp.OtlpSender;
import io.gramme.node.base.traces.zipkin.ZipkinSender;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exports this process's spans on a dedicated thread. If tracing is off, neither this class nor its libraries are
 * loaded.
 */
final class SpanExporter {
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.traces");
    /** OpenTelemetry's {@code service.name}, which is the same for all nodes. */
    private static final String SERVICE_NAME = "gramme";

    private static final Duration TIMEOUT = Duration.ofSeconds(6);

    private final ThreadExecutor thread = new ThreadExecutor(
            "traces",
            2 * SpanQueue.MAX_QUEUED,
            failure -> LOG.error("trace export has stopped until the node is restarted", failure));
    private final SpanQueue queue;

    /** @param timers the timers of an event loop that runs for as long as this exporter */
    SpanExporter(GrammeConfig config, TraceMetrics metrics, Timers timers) {
        URI endpoint = config.traces().url();
        Timers threadTimers = (delayMillis, task) -> timers.schedule(delayMillis, () -> thread.execute(task));
        this.queue = new SpanQueue(
                new SpanQueue.Ports(sender(config, endpoint), thread, threadTimers, metrics), endpoint.toString());
    }

    private static SpanSender sender(GrammeConfig config, URI endpoint) {
        String node = config.node().name();
        Map<String, String> headers = new TreeMap<>();
        config.traces()
                .headers()
                .forEach((name, value) -> headers.put(name, new String(value.bytes(), StandardCharsets.UTF_8)));
        CollectorClient collector = new CollectorClient(endpoint, headers);
        return config.traces().exporter() == GrammeConfig.TraceExporter.OTLP
                ? new OtlpSender(
                        collector,
                        new OtlpSender.Origin(SERVICE_NAME, config.cluster().name(), node, Version.TEXT))
                : new ZipkinSender(collector, SERVICE_NAME, node);
    }

    SpanSink spans() {
        return queue;
    }

    /** Sends the remaining spans if the collector accepts them in time. Blocks. */
    void close() throws InterruptedException {
        CountDownLatch sent = new CountDownLatch(1);
        queue.flush(sent::countDown);
        if (!sent.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || !thread.stop(Duration.ofSeconds(1))) {
            LOG.warn("the last traces were not sent");
        }
    }

    /** Creates a shard's tracer. */
    static Tracer tracer(GrammeConfig config, NodePorts ports, Randomness randomness) {
        GrammeConfig.Traces settings = config.traces();
        return settings.isOn()
                ? new Tracer(
                        new Tracer.Ports(ports.spans(), ports.clock(), randomness),
                        config.node().name(),
                        settings.ratio())
                : Tracer.OFF;
    }
}
