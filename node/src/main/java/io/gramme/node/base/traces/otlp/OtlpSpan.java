package io.gramme.node.base.traces.otlp;

import io.gramme.node.base.traces.Span;
import io.gramme.node.base.traces.TraceContext;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;
import io.opentelemetry.api.trace.TraceStateBuilder;
import io.opentelemetry.sdk.common.InstrumentationLibraryInfo;
import io.opentelemetry.sdk.common.InstrumentationScopeInfo;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.data.StatusData;
import java.util.List;
import java.util.Map;

/** Adapts a {@link Span} to the OpenTelemetry exporter. */
final class OtlpSpan implements SpanData {
    private static final InstrumentationScopeInfo SCOPE = InstrumentationScopeInfo.create("io.gramme.node");

    private final Span span;
    private final Resource resource;
    private final Attributes attributes;
    private final TraceState state;

    OtlpSpan(Span span, Resource resource) {
        this.span = span;
        this.resource = resource;
        this.state = state(span.traceState());
        AttributesBuilder builder = Attributes.builder();
        for (Map.Entry<String, Object> attribute : span.attributes().entrySet()) {
            if (attribute.getValue() instanceof Long number) {
                builder.put(attribute.getKey(), number);
            } else {
                builder.put(attribute.getKey(), attribute.getValue().toString());
            }
        }
        this.attributes = builder.build();
    }

    private SpanContext context(long id) {
        return SpanContext.create(span.context().traceId(), TraceContext.hex(id), TraceFlags.getSampled(), state);
    }

    /** Omits invalid members. The builder puts each member first, so they are added in reverse order. */
    private static TraceState state(String header) {
        TraceStateBuilder builder = TraceState.builder();
        String[] members = header.split(",", -1);
        for (int i = members.length - 1; i >= 0; i--) {
            String[] member = members[i].strip().split("=", 2);
            if (member.length == 2) {
                builder.put(member[0], member[1]);
            }
        }
        return builder.build();
    }

    @Override
    public String getName() {
        return span.name();
    }

    @Override
    public SpanKind getKind() {
        return switch (span.kind()) {
            case SERVER -> SpanKind.SERVER;
            case CLIENT -> SpanKind.CLIENT;
            case INTERNAL -> SpanKind.INTERNAL;
        };
    }

    @Override
    public SpanContext getSpanContext() {
        return context(span.context().spanId());
    }

    @Override
    public SpanContext getParentSpanContext() {
        return span.parentId() == 0 ? SpanContext.getInvalid() : context(span.parentId());
    }

    @Override
    public StatusData getStatus() {
        String error = span.error();
        return error == null ? StatusData.unset() : StatusData.create(StatusCode.ERROR, error);
    }

    @Override
    public long getStartEpochNanos() {
        return span.startNanos();
    }

    @Override
    public long getEndEpochNanos() {
        return span.endNanos();
    }

    @Override
    public boolean hasEnded() {
        return true;
    }

    @Override
    public Attributes getAttributes() {
        return attributes;
    }

    @Override
    public int getTotalAttributeCount() {
        return attributes.size();
    }

    @Override
    public List<EventData> getEvents() {
        return List.of();
    }

    @Override
    public int getTotalRecordedEvents() {
        return 0;
    }

    @Override
    public List<LinkData> getLinks() {
        return List.of();
    }

    @Override
    public int getTotalRecordedLinks() {
        return 0;
    }

    @Override
    @Deprecated
    public InstrumentationLibraryInfo getInstrumentationLibraryInfo() {
        return InstrumentationLibraryInfo.empty();
    }

    @Override
    public InstrumentationScopeInfo getInstrumentationScopeInfo() {
        return SCOPE;
    }

    @Override
    public Resource getResource() {
        return resource;
    }
}
