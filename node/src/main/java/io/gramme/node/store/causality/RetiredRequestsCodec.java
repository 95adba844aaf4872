package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.util.List;
import java.util.Objects;

/**
 * Encodes a record's retired requests, newest first.
 *
 * <pre>
 * without marks = n (request(16) hash(8) | timestamp | dot)*
 * with marks    = n (fingerprint(8) | distance from the previous timestamp | 2 * place + twin | counter or dot)*
 * </pre>
 *
 * <p>The place is that of the dot's actor in the version vector, from 1. It is 0 if the vector lacks the actor, and the
 * whole dot follows.
 */
final class RetiredRequestsCodec {
    private static final int MIN_BYTES = 11;

    private RetiredRequestsCodec() {}

    static void write(KeyRecord record, ByteSink sink) {
        sink.varint(record.retiredRequests().size());
        long previousHlc = record.hlc();
        for (RetiredRequest retired : record.retiredRequests()) {
            if (record.marks() == null) {
                RecordCodec.writeRequest(Objects.requireNonNull(retired.request()), sink);
                ContextCodec.writeDot(0, retired.dot(), sink.varint(retired.hlc()));
                continue;
            }
            int place = placeOf(retired.dot(), record.context().vector());
            sink.fixed64(retired.fingerprint()).varint(previousHlc - retired.hlc());
            sink.varint(2L * place + (retired.mayHaveTwin() ? 1 : 0));
            if (place == 0) {
                ContextCodec.writeDot(0, retired.dot(), sink);
            } else {
                sink.varint(retired.dot().counter() - 1);
            }
            previousHlc = retired.hlc();
        }
    }

    private static int placeOf(Dot dot, VersionVector vector) {
        for (int i = 0; i < vector.size(); i++) {
            if (vector.actorAt(i) == dot.actor()) {
                return i + 1;
            }
        }
        return 0;
    }

    static List<RetiredRequest> read(CausalContext context, boolean hasMarks, ByteSource source)
            throws MalformedRecordException {
        int count = source.readCount(MIN_BYTES);
        if (!hasMarks && count > KeyRecord.MAX_RETIRED_WITHOUT_MARKS) {
            throw new MalformedRecordException(
                    "more than " + KeyRecord.MAX_RETIRED_WITHOUT_MARKS + " retired requests");
        }
        RetiredRequest[] retired = new RetiredRequest[count];
        for (int i = 0; i < count; i++) {
            retired[i] = hasMarks
                    ? readCompact(i == 0 ? context.hlc() : retired[i - 1].hlc(), context.vector(), source)
                    : new RetiredRequest(
                            RecordCodec.readRequest(source),
                            source.varint(Long.MAX_VALUE),
                            ContextCodec.readDot(0, source));
            if (i > 0 && RetiredRequest.newestFirst(retired[i - 1], retired[i]) >= 0) {
                throw new MalformedRecordException("retired request " + retired[i].dot() + " out of order");
            }
        }
        return List.of(retired);
    }

    private static RetiredRequest readCompact(long previousHlc, VersionVector vector, ByteSource source)
            throws MalformedRecordException {
        long fingerprint = source.fixed64();
        long hlc = previousHlc - source.varint(previousHlc);
        int placeAndTwin = source.boundedInt(2 * vector.size() + 1);
        int place = placeAndTwin / 2;
        Dot dot = place == 0
                ? ContextCodec.readDot(0, source)
                : new Dot(vector.actorAt(place - 1), source.varint(Long.MAX_VALUE - 2) + 1);
        if (place == 0 && placeOf(dot, vector) != 0) {
            throw new MalformedRecordException("retired request " + dot + " has a place and is written in full");
        }
        return new RetiredRequest(fingerprint, hlc, dot, placeAndTwin % 2 == 1, null);
    }
}
