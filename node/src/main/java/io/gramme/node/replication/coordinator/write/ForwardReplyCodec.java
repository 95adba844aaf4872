package io.gramme.node.replication.coordinator.write;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.replication.coordinator.AchievedQuorum;
import io.gramme.node.replication.coordinator.AchievedRegions;
import io.gramme.node.replication.coordinator.Outcome;
import io.gramme.node.replication.coordinator.RequestFailure;
import io.gramme.node.replication.coordinator.RequestFailure.Cause;
import io.gramme.node.replication.coordinator.RequestFailure.FailedNode;
import io.gramme.node.replication.coordinator.RequestFailure.Reason;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.ContentCodec;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.LiveView;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.Sibling;
import io.gramme.ring.Epoch;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The wire format of a forwarded write's result. The first byte is the format version. Version 2 adds the regions that
 * were reached or failed, so it occurs only in a cluster of several. From feature level 5, a failure
 * may end with its cause, and from level 7 a success with the bytes that it rewrote.
 */
public final class ForwardReplyCodec {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_REGIONS = 2;
    private static final int WRITTEN = 0;
    private static final int WRITTEN_WITH_BODY = 1;
    private static final int FAILED = 2;
    private static final int MAX_TEXT_BYTES = 1024;
    private static final int MAX_COUNT = 4096;
    private static final int MIN_SIBLING_BYTES = 6;

    private ForwardReplyCodec() {}

    public static byte[] encode(WriteResult result) {
        ByteSink sink = new ByteSink(256);
        if (result instanceof WriteResult.Written written) {
            AchievedRegions regions = written.achievedQuorum().regions();
            sink.fixed8(regions == null ? VERSION : VERSION_WITH_REGIONS);
            write(written, sink);
            if (regions != null) {
                sink.varint(regions.total());
                sink.varint(regions.reached().size());
                regions.reached().forEach(sink::text);
            }
            if (written.rewrittenBytes() > 0) {
                sink.varint(written.rewrittenBytes());
            }
        } else if (result instanceof RequestFailure failure) {
            sink.fixed8(failure.concernsOtherRegions() ? VERSION_WITH_REGIONS : VERSION);
            write(failure, sink);
        }
        return sink.toByteArray();
    }

    private static void write(WriteResult.Written written, ByteSink sink) {
        LiveView view = written.view();
        sink.fixed8(view == null ? WRITTEN : WRITTEN_WITH_BODY);
        ContextCodec.writeDot(0, written.dot(), sink);
        ContextCodec.write(written.context(), sink);
        sink.text(written.etag());
        AchievedQuorum achieved = written.achievedQuorum();
        sink.varint(achieved.replies());
        sink.varint(achieved.contacted());
        sink.varint(achieved.owners());
        sink.varint(achieved.durable());
        sink.varint(achieved.hinted());
        epoch(achieved.epoch(), sink);
        if (view != null) {
            sink.varint(view.siblings().size());
            for (Sibling sibling : view.siblings()) {
                ContextCodec.writeDot(0, sibling.dot(), sink);
                sink.varint(sibling.hlc());
                ContentCodec.write(sibling.content(), sibling.hlc(), sink);
            }
        }
    }

    private static void write(RequestFailure failure, ByteSink sink) {
        sink.fixed8(FAILED);
        sink.text(toWireName(failure.reason().text()));
        sink.varint(failure.needed());
        sink.varint(failure.received());
        sink.varint(failure.failed().size());
        for (FailedNode node : failure.failed()) {
            sink.text(node.node());
            sink.text(node.reason());
            if (failure.concernsOtherRegions()) {
                sink.text(node.region() == null ? "" : node.region());
            }
        }
        sink.text(toWireName(failure.outcome().text()));
        sink.text(truncate(failure.detail()));
        CausalContext context = failure.context();
        sink.fixed8(context == null ? 0 : 1);
        if (context != null) {
            ContextCodec.write(context, sink);
        }
        sink.text(failure.etag() == null ? "" : failure.etag());
        sink.varint(failure.retryAfterMillis());
        epoch(failure.epoch(), sink);
        Cause cause = failure.cause();
        if (cause != null) {
            sink.text(toWireName(cause.text()));
        }
    }

    /** A detail may quote a client's text. A character takes at most three bytes. */
    private static String truncate(String detail) {
        return detail.getBytes(StandardCharsets.UTF_8).length <= MAX_TEXT_BYTES
                ? detail
                : detail.substring(0, MAX_TEXT_BYTES / 3 - 1) + "...";
    }

    private static void epoch(Epoch epoch, ByteSink sink) {
        sink.varint(epoch.packed());
    }

    /** @throws MalformedRecordException if the body was not produced by {@link #encode} */
    static WriteResult decode(byte[] body) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        int version = source.fixed8();
        int kind = source.fixed8();
        boolean withRegions = version == VERSION_WITH_REGIONS;
        if ((version != VERSION && !withRegions) || kind > FAILED) {
            throw new MalformedRecordException("unsupported forwarded result: version " + version + ", kind " + kind);
        }
        WriteResult result =
                kind == FAILED ? readFailure(withRegions, source) : readWritten(kind == WRITTEN_WITH_BODY, source);
        if (withRegions && result instanceof WriteResult.Written written) {
            result = written.withRegions(readRegions(source));
        }
        if (source.remaining() > 0 && result instanceof WriteResult.Written written) {
            result = written.withRewrittenBytes(source.varint(Integer.MAX_VALUE));
        }
        source.requireEnd();
        return result;
    }

    private static WriteResult.Written readWritten(boolean withBody, ByteSource source)
            throws MalformedRecordException {
        Dot dot = ContextCodec.readDot(0, source);
        CausalContext context = ContextCodec.read(source);
        String etag = source.text(MAX_TEXT_BYTES);
        int[] counts = new int[5];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = (int) source.varint(MAX_COUNT);
        }
        AchievedQuorum achieved =
                new AchievedQuorum(counts[0], counts[1], counts[2], counts[3], counts[4], epoch(source));
        LiveView view = withBody ? new LiveView(readSiblings(source), context) : null;
        return new WriteResult.Written(dot, context, etag, view, achieved);
    }

    /** Decodes the client-visible part of each sibling. Request tags and aliases are not transmitted. */
    private static List<Sibling> readSiblings(ByteSource source) throws MalformedRecordException {
        List<Sibling> siblings = new ArrayList<>();
        for (int remaining = source.readCount(MIN_SIBLING_BYTES); remaining > 0; remaining--) {
            Dot dot = ContextCodec.readDot(0, source);
            long hlc = source.varint(Long.MAX_VALUE);
            siblings.add(new Sibling(dot, hlc, ContentCodec.read(false, hlc, source), null, List.of()));
        }
        return siblings;
    }

    private static AchievedRegions readRegions(ByteSource source) throws MalformedRecordException {
        int total = (int) source.varint(MAX_COUNT);
        List<String> reached = new ArrayList<>();
        for (int remaining = source.readCount(1); remaining > 0; remaining--) {
            reached.add(source.text(MAX_TEXT_BYTES));
        }
        try {
            return new AchievedRegions(reached, total);
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException(String.valueOf(e.getMessage()));
        }
    }

    private static RequestFailure readFailure(boolean withRegions, ByteSource source) throws MalformedRecordException {
        Reason reason = readConstant(Reason.values(), Reason::text, source);
        int needed = (int) source.varint(MAX_COUNT);
        int received = (int) source.varint(MAX_COUNT);
        List<FailedNode> failed = new ArrayList<>();
        for (int remaining = source.readCount(2); remaining > 0; remaining--) {
            failed.add(new FailedNode(
                    source.text(MAX_TEXT_BYTES),
                    source.text(MAX_TEXT_BYTES),
                    withRegions ? emptyAsNull(source.text(MAX_TEXT_BYTES)) : null));
        }
        Outcome outcome = readConstant(Outcome.values(), Outcome::text, source);
        String detail = source.text(MAX_TEXT_BYTES);
        CausalContext context = source.fixed8() == 0 ? null : ContextCodec.read(source);
        String etag = source.text(MAX_TEXT_BYTES);
        int retryMillis = (int) source.varint(Integer.MAX_VALUE);
        RequestFailure failure = new RequestFailure(
                reason,
                needed,
                received,
                failed,
                outcome,
                detail,
                context,
                emptyAsNull(etag),
                retryMillis,
                epoch(source));
        return source.remaining() == 0 ? failure : failure.withCause(readConstant(Cause.values(), Cause::text, source));
    }

    /** Converts an API name to its wire form, for example quorum-failed to QUORUM_FAILED. */
    private static String toWireName(String text) {
        return text.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    private static <E> E readConstant(E[] constants, Function<E, String> text, ByteSource source)
            throws MalformedRecordException {
        String name = source.text(MAX_TEXT_BYTES);
        for (E candidate : constants) {
            if (toWireName(text.apply(candidate)).equals(name)) {
                return candidate;
            }
        }
        throw new MalformedRecordException("unknown constant '" + name + "'");
    }

    private static @Nullable String emptyAsNull(String text) {
        return text.isEmpty() ? null : text;
    }

    private static Epoch epoch(ByteSource source) throws MalformedRecordException {
        try {
            return Epoch.unpack(source.varint(Long.MAX_VALUE));
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException(String.valueOf(e.getMessage()));
        }
    }
}
