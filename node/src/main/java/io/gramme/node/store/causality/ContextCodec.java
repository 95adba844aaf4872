package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a causal context as: timestamp, number of vector entries, entries, number of isolated dots, dots. Actors are
 * sorted and delta-encoded, so each context has exactly one encoding.
 */
public final class ContextCodec {
    private ContextCodec() {}

    public static void write(CausalContext context, ByteSink sink) {
        sink.varint(context.hlc());
        VersionVector vector = context.vector();
        sink.varint(vector.size());
        long previousActor = 0;
        for (int i = 0; i < vector.size(); i++) {
            long actor = vector.actorAt(i);
            writeActor(previousActor, actor, sink);
            sink.varint(vector.counterAt(i));
            previousActor = actor;
        }
        sink.varint(context.isolated().size());
        previousActor = 0;
        for (Dot dot : context.isolated()) {
            writeDot(previousActor, dot, sink);
            previousActor = dot.actor();
        }
    }

    public static CausalContext read(ByteSource source) throws MalformedRecordException {
        long hlc = source.varint(Long.MAX_VALUE);
        int size = source.readCount(4);
        long[] actors = new long[size];
        long[] counters = new long[size];
        for (int i = 0; i < size; i++) {
            actors[i] = readActor(i == 0 ? 0 : actors[i - 1], source);
            counters[i] = readCounter(source);
            if (i > 0 && Long.compareUnsigned(actors[i - 1], actors[i]) >= 0) {
                throw new MalformedRecordException("actor " + Actor.toString(actors[i]) + " out of order");
            }
        }
        VersionVector vector = VersionVector.ofSorted(actors, counters);
        int dotCount = source.readCount(4);
        if (dotCount == 0) {
            return CausalContext.ofCanonical(vector, List.of(), hlc);
        }
        return CausalContext.ofCanonical(vector, readIsolated(dotCount, vector, source), hlc);
    }

    private static List<Dot> readIsolated(int count, VersionVector vector, ByteSource source)
            throws MalformedRecordException {
        List<Dot> dots = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Dot previous = i == 0 ? null : dots.get(i - 1);
            Dot dot = readDot(previous == null ? 0 : previous.actor(), source);
            boolean ordered = previous == null || previous.compareTo(dot) < 0;
            if (!ordered || dot.counter() <= vector.counter(dot.actor()) + 1) {
                throw new MalformedRecordException("dot " + dot + " out of order or not isolated");
            }
            dots.add(dot);
        }
        return List.copyOf(dots);
    }

    public static void writeDot(long previousActor, Dot dot, ByteSink sink) {
        writeActor(previousActor, dot.actor(), sink);
        sink.varint(dot.counter());
    }

    public static Dot readDot(long previousActor, ByteSource source) throws MalformedRecordException {
        return new Dot(readActor(previousActor, source), readCounter(source));
    }

    private static long readCounter(ByteSource source) throws MalformedRecordException {
        long counter = source.varint(Long.MAX_VALUE - 1);
        if (counter == 0) {
            throw new MalformedRecordException("counter 0");
        }
        return counter;
    }

    /** Writes node index, generation and actor number: deltas up to the first part that differs, the rest in full. */
    private static void writeActor(long previousActor, long actor, ByteSink sink) {
        int nodeIndex = Actor.nodeIndex(actor) - Actor.nodeIndex(previousActor);
        sink.varint(nodeIndex);
        int generation = Actor.generation(actor) - (nodeIndex == 0 ? Actor.generation(previousActor) : 0);
        sink.varint(generation);
        sink.varint(Actor.number(actor) - (nodeIndex == 0 && generation == 0 ? Actor.number(previousActor) : 0));
    }

    private static long readActor(long previousActor, ByteSource source) throws MalformedRecordException {
        int nodeIndex = (int) source.varint(Actor.NODE_INDEX_LIMIT - 1);
        int generation = (int) source.varint(Actor.GENERATION_LIMIT - 1);
        long number = source.varint(Actor.NUMBER_LIMIT - 1);
        if (nodeIndex == 0) {
            number += generation == 0 ? Actor.number(previousActor) : 0;
            generation += Actor.generation(previousActor);
        }
        nodeIndex += Actor.nodeIndex(previousActor);
        if (nodeIndex >= Actor.NODE_INDEX_LIMIT
                || generation >= Actor.GENERATION_LIMIT
                || number >= Actor.NUMBER_LIMIT) {
            throw new MalformedRecordException(
                    "actor " + nodeIndex + "." + generation + "." + number + " out of range");
        }
        return Actor.of(nodeIndex, generation, number);
    }
}
