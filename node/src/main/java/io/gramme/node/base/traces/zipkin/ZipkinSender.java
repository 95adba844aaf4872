package io.gramme.node.base.traces.zipkin;

import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.SpanSender;
import io.gramme.node.base.traces.http.CollectorClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Sends spans to Zipkin or a compatible collector. */
public final class ZipkinSender implements SpanSender {
    private final CollectorClient collector;
    private final String service;
    private final String node;

    /**
     * @param service the service name that all nodes share
     * @param node this node's name
     */
    public ZipkinSender(CollectorClient collector, String service, String node) {
        this.collector = collector;
        this.service = service;
        this.node = node;
    }

    @Override
    public CollectorResponse send(List<Span> spans) throws IOException {
        collector.post("application/json", ZipkinJson.of(spans, service, node).getBytes(StandardCharsets.UTF_8));
        return CollectorResponse.ACCEPTED;
    }
}
