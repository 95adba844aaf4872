package io.gramme.node.replication.coordinator.write;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.base.admission.Deadline;
import io.gramme.node.base.requests.RequestTimeline;
import io.gramme.node.cluster.buckets.RegionQuorum;
import io.gramme.node.replication.coordinator.Mutation;
import io.gramme.node.replication.coordinator.Preconditions;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteRequest.Mode;
import io.gramme.node.replication.coordinator.WriteRequest.RetryStatus;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.Content;
import io.gramme.node.store.causality.ContentCodec;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.RequestId;
import io.gramme.node.store.causality.ValueBytes;
import io.gramme.node.store.document.InvalidPatchException;
import io.gramme.node.store.document.Patch;
import io.gramme.ring.Key;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The wire format of a forwarded write. The first byte is the format version; the budget travels with the message.
 *
 * <pre>
 * request = 1 | bucket | key | flags | [context] | [id(16)] | w+1 | pw+1 | n tags* | request id | content | [sequenced]
 * request = 2 | regions | bucket | ...     (from feature level 4 on, if the client specified the regions)
 * request = 3 | retry status | request of version 1 or 2     (from feature level 5 on, unless it is FIRST)
 * request = 4 | mode | request of version 1, 2 or 3     (from feature level 5 on, unless it is ORDINARY)
 * request = 5 | start by(8) | request of version 1 to 4     (from feature level 6 on, if there is such a time)
 * </pre>
 */
public final class ForwardCodec {
    private static final int VERSION = 1;
    private static final int VERSION_WITH_REGIONS = 2;
    private static final int VERSION_OF_REPEAT = 3;
    private static final int VERSION_WITH_MODE = 4;
    private static final int VERSION_WITH_START = 5;
    private static final List<Mode> MODES = List.of(Mode.OVERSIZE, Mode.RESTORE, Mode.RESTORE_VERBATIM);
    private static final List<RetryStatus> RETRY_STATUSES =
            List.of(RetryStatus.REPEAT, RetryStatus.LATE, RetryStatus.POSSIBLE_COPY);
    private static final int TOMBSTONE = 1;
    private static final int CONTEXT = 2;
    private static final int IF_NONE_MATCH_ANY = 4;
    private static final int REJECT_SIBLINGS = 8;
    private static final int RETURN_BODY = 16;
    private static final int FORCE = 32;
    /** The content is a patch, in the format that its type names. Sent from feature level 4 on. */
    private static final int PATCH = 64;

    private static final int WITHOUT_ID = 128;
    private static final int MAX_QUORUM = 64;
    private static final int MAX_TAGS = 64;
    private static final int MAX_TAG_BYTES = 256;

    private ForwardCodec() {}

    /** @param startByMillis the time on the receiver's clock from which it must not create a version, or 0 for none */
    static byte[] encode(WriteRequest request, @Nullable RequestId id, long startByMillis) {
        Content content = request.mutation().content();
        CausalContext context = request.context();
        WriteRequest.Options options = request.options();
        Preconditions preconditions = options.preconditions();
        ByteSink sink = new ByteSink(256 + content.value().length());
        if (startByMillis != 0) {
            sink.fixed8(VERSION_WITH_START).fixed64(startByMillis);
        }
        if (options.mode() != Mode.ORDINARY) {
            sink.fixed8(VERSION_WITH_MODE).fixed8(MODES.indexOf(options.mode()));
        }
        if (options.retryStatus() != RetryStatus.FIRST) {
            sink.fixed8(VERSION_OF_REPEAT).fixed8(RETRY_STATUSES.indexOf(options.retryStatus()));
        }
        RegionQuorum regions = options.regions();
        sink.fixed8(regions == null ? VERSION : VERSION_WITH_REGIONS);
        if (regions != null) {
            sink.text(regions.text());
        }
        sink.bytes(request.key().bucketField());
        sink.bytes(request.key().nameField());
        sink.fixed8((content.tombstone() ? TOMBSTONE : 0)
                | (context != null ? CONTEXT : 0)
                | (request.mutation() instanceof Mutation.Patch ? PATCH : 0)
                | (id == null ? WITHOUT_ID : 0)
                | (preconditions.ifNoneMatchAny() ? IF_NONE_MATCH_ANY : 0)
                | (preconditions.rejectSiblings() ? REJECT_SIBLINGS : 0)
                | (options.returnBody() ? RETURN_BODY : 0)
                | (request.mutation() instanceof Mutation.Delete delete && delete.deleteWithoutContext() ? FORCE : 0));
        if (context != null) {
            ContextCodec.write(context, sink);
        }
        if (id != null) {
            sink.fixed64(id.high()).fixed64(id.low());
        }
        optional(options.w(), sink);
        optional(options.pw(), sink);
        sink.varint(preconditions.ifMatch().size());
        preconditions.ifMatch().forEach(sink::text);
        sink.text(request.requestId());
        ContentCodec.write(content, 0, sink);
        if (request.mutation() instanceof Mutation.Patch patch) {
            sink.fixed8(patch.sequenced() ? 1 : 0);
        }
        return sink.toByteArray();
    }

    /**
     * @param phases records the write's timings on this node
     * @param deadlineFor returns the write's deadline, given its start time or 0
     * @throws MalformedRecordException if the body was not produced by {@link #encode}
     */
    public static WriteRequest decode(byte[] body, RequestTimeline phases, LongFunction<Deadline> deadlineFor)
            throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        int version = source.fixed8();
        long startByMillis = 0;
        if (version == VERSION_WITH_START) {
            startByMillis = source.fixed64();
            version = source.fixed8();
        }
        Mode mode = Mode.ORDINARY;
        if (version == VERSION_WITH_MODE) {
            mode = MODES.get(source.boundedInt(MODES.size() - 1));
            version = source.fixed8();
        }
        RetryStatus attempt = RetryStatus.FIRST;
        if (version == VERSION_OF_REPEAT) {
            attempt = RETRY_STATUSES.get((int) source.varint(RETRY_STATUSES.size() - 1));
            version = source.fixed8();
        }
        if (version != VERSION && version != VERSION_WITH_REGIONS) {
            throw new MalformedRecordException("unsupported forwarded write version " + version + ", expected "
                    + VERSION + " or " + VERSION_WITH_REGIONS);
        }
        RegionQuorum regions = version == VERSION ? null : readRegions(source);
        Key key = readKey(source);
        int flags = source.fixed8();
        CausalContext context = hasFlag(flags, CONTEXT) ? ContextCodec.read(source) : null;
        RequestId id = hasFlag(flags, WITHOUT_ID) ? null : new RequestId(source.fixed64(), source.fixed64());
        Integer w = optional(source);
        Integer pw = optional(source);
        List<String> tags = new ArrayList<>();
        for (long remaining = source.varint(MAX_TAGS); remaining > 0; remaining--) {
            tags.add(source.text(MAX_TAG_BYTES));
        }
        String requestId = source.text(MAX_TAG_BYTES);
        Content content = ContentCodec.read(hasFlag(flags, TOMBSTONE), 0, source);
        Mutation mutation = hasFlag(flags, PATCH)
                ? toPatch(content, source.varint(1) == 1)
                : Mutation.of(content, hasFlag(flags, FORCE));
        source.requireEnd();
        Preconditions preconditions =
                new Preconditions(tags, hasFlag(flags, IF_NONE_MATCH_ANY), hasFlag(flags, REJECT_SIBLINGS));
        WriteRequest.Options options =
                new WriteRequest.Options(w, pw, preconditions, hasFlag(flags, RETURN_BODY), regions, attempt, mode);
        return new WriteRequest(
                key, mutation, context, id, options, requestId, phases, deadlineFor.apply(startByMillis));
    }

    private static RegionQuorum readRegions(ByteSource source) throws MalformedRecordException {
        String text = source.text(MAX_TAG_BYTES);
        RegionQuorum regions = RegionQuorum.ofText(text);
        if (regions == null) {
            throw new MalformedRecordException("forwarded write for the regions '" + text + "'");
        }
        return regions;
    }

    private static Mutation toPatch(Content content, boolean sequenced) throws MalformedRecordException {
        Patch.Format format = Patch.Format.ofPatch(content.contentType());
        if (format == null) {
            throw new MalformedRecordException("forwarded patch of type '" + content.contentType() + "'");
        }
        try {
            return Mutation.Patch.of(
                    format, content.value(), content.lastModifiedMillis(), content.expiryMillis(), sequenced);
        } catch (InvalidPatchException e) {
            throw new MalformedRecordException("forwarded patch: " + e.getMessage());
        }
    }

    private static boolean hasFlag(int flags, int flag) {
        return (flags & flag) != 0;
    }

    private static Key readKey(ByteSource source) throws MalformedRecordException {
        ValueBytes bucket = source.slice((int) source.varint(Key.MAX_BUCKET_BYTES));
        ValueBytes name = source.slice((int) source.varint(Key.MAX_FIELD_BYTES));
        try {
            return Key.ofFields(bucket.toByteArray(), name.toByteArray());
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException(String.valueOf(e.getMessage()));
        }
    }

    private static void optional(@Nullable Integer value, ByteSink sink) {
        sink.varint(value == null ? 0 : value + 1L);
    }

    private static @Nullable Integer optional(ByteSource source) throws MalformedRecordException {
        long value = source.varint(MAX_QUORUM);
        return value == 0 ? null : (int) value - 1;
    }
}
