package io.gramme.examples.boot;

import io.opentelemetry.context.Context;
import io.opentelemetry.sdk.trace.ReadWriteSpan;
import io.opentelemetry.sdk.trace.ReadableSpan;
import io.opentelemetry.sdk.trace.SpanProcessor;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Predicate;

/** Records spans when they start, so that a test sees all spans of a request as soon as it has the response. */
final class SpanRecorder implements SpanProcessor {
    private final Deque<ReadableSpan> newestFirst = new ConcurrentLinkedDeque<>();

    ReadableSpan last(Predicate<ReadableSpan> predicate) {
        return newestFirst.stream().filter(predicate).findFirst().orElseThrow();
    }

    @Override
    public void onStart(Context parent, ReadWriteSpan span) {
        newestFirst.addFirst(span);
    }

    @Override
    public boolean isStartRequired() {
        return true;
    }

    @Override
    public void onEnd(ReadableSpan span) {}

    @Override
    public boolean isEndRequired() {
        return false;
    }
}
