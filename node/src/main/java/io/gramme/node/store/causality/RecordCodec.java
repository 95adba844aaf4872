package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes records. The format is versioned by its first byte and canonical: each record has one encoding,
 * and the decoder rejects any other. The wire form is the record alone; the stored form is prefixed with the node's
 * actor marker. Decoded values are slices of the input array.
 *
 * <pre>
 * stored = 0 | record            without a marker
 *          1 actor(8) start number | record
 *          2 | record            a vote for a strong key's record
 * record = 1 mode | context | n sibling* | n retired* | [ballot | fence | receipts], the last three in mode 2 (strong)
 *          2 mode | context | n sibling* | n retired* | marks,  from feature level 9 on
 * sibling = flags | dot | offset from the context's timestamp | [request(16) hash(8)] | [n alias*] | [basis] | content | [entry]
 * </pre>
 *
 * <p>{@link RetiredRequestsCodec} and {@link RecordMarks} describe their parts.
 */
public final class RecordCodec {
    /** The maximum number of bytes that a stored record adds to its wire format. */
    public static final int MARKER_BYTES = 20;

    private static final int VERSION = 1;
    private static final int VERSION_WITH_MARKS = 2;
    private static final int TOMBSTONE = 1;
    private static final int REQUEST = 2;
    private static final int ALIASES = 4;
    /** Written from feature level 4 on. */
    private static final int EMPTIED = 8;

    /** The sibling is an entry of a document; see {@link DocumentEntryCodec}. Written from feature level 4 on. */
    private static final int ENTRY = 16;
    /** This flag and the next occur only in records with marks. */
    private static final int TWIN = 32;

    private static final int BASIS = 64;

    private static final int VOTE_PREFIX = 2;
    private static final int STRONG_MODE = 2;
    private static final int STRONG_STATE_BYTES = 64;
    private static final int BASIS_BYTES = 10;

    /** Above this size of its values, a second copy of a record costs more than a second pass. */
    private static final int MAX_UNMEASURED_BYTES = 64 << 10;

    private static final int MIN_SIBLING_BYTES = 6;

    private RecordCodec() {}

    /** Encodes the wire form, which has no marker. */
    public static byte[] encode(KeyRecord record) {
        return encode(record, sink -> write(record, sink));
    }

    /** Encodes the stored form. */
    public static byte[] encodeStored(StoredRecord stored) {
        return encode(stored.record(), sink -> writeStored(stored, sink));
    }

    private static byte[] encode(KeyRecord record, Consumer<ByteSink> encoder) {
        if (record.valueBytes() > MAX_UNMEASURED_BYTES) {
            return ByteSink.encodeMeasured(encoder);
        }
        ByteSink sink = new ByteSink((int) Math.min(sizeBound(record) + MARKER_BYTES, 1 << 24));
        encoder.accept(sink);
        return sink.toByteArray();
    }

    /** Appends the stored form to a sink, and returns how many of its bytes are the content of values. */
    public static int writeStored(StoredRecord stored, ByteSink sink) {
        ActorMarker marker = stored.marker();
        sink.fixed8(marker == null ? 0 : stored.isVote() ? VOTE_PREFIX : 1);
        if (marker != null && !stored.isVote()) {
            sink.fixed64(marker.actor());
            sink.varint(marker.startNumber());
        }
        return write(stored.record(), sink);
    }

    /** @throws MalformedRecordException for anything but the canonical encoding of a record */
    public static KeyRecord decode(byte[] wire) throws MalformedRecordException {
        return read(new ByteSource(wire, 0));
    }

    public static KeyRecord decode(ValueBytes wire) throws MalformedRecordException {
        return decode(wire.array(), wire.offset(), wire.length());
    }

    /** Like {@link #decode(byte[])} for part of an array. The decoded values share the array. */
    public static KeyRecord decode(byte[] array, int offset, int length) throws MalformedRecordException {
        ValueBytes part = ValueBytes.of(array, offset, length);
        return read(new ByteSource(array, offset, offset + part.length()));
    }

    /** @throws MalformedRecordException for anything but the canonical encoding of a stored record */
    public static StoredRecord decodeStored(byte[] payload) throws MalformedRecordException {
        return decodeStored(payload, payload.length);
    }

    /** Like {@link #decodeStored(byte[])} for the start of an array. */
    public static StoredRecord decodeStored(byte[] array, int length) throws MalformedRecordException {
        return decodeStored(ValueBytes.of(array, 0, length));
    }

    /** Like {@link #decodeStored(byte[])} for a part of an array. */
    public static StoredRecord decodeStored(ValueBytes payload) throws MalformedRecordException {
        ByteSource source = new ByteSource(payload.array(), payload.offset(), payload.offset() + payload.length());
        ActorMarker marker = readMarker(source);
        return new StoredRecord(marker, read(source));
    }

    /** Returns the wire form inside a stored payload, without copying. It can be sent unchanged. */
    public static ValueBytes wireFormOf(byte[] payload) throws MalformedRecordException {
        ByteSource source = new ByteSource(payload, 0);
        readMarker(source);
        return source.slice(source.remaining());
    }

    /** Decodes only the context of a stored record. The buffer must have an array, and keeps its position. */
    public static CausalContext contextOfStored(ByteBuffer payload) throws MalformedRecordException {
        int from = payload.arrayOffset() + payload.position();
        ByteSource source = new ByteSource(payload.array(), from, from + payload.remaining());
        readMarker(source);
        source.skip(2); // the version and the mode
        return ContextCodec.read(source);
    }

    private static @Nullable ActorMarker readMarker(ByteSource source) throws MalformedRecordException {
        int prefix = source.fixed8();
        if (prefix == VOTE_PREFIX) {
            return ActorMarker.VOTE;
        } else if (prefix > 1) {
            throw new MalformedRecordException("marker prefix " + prefix);
        }
        return prefix == 0 ? null : new ActorMarker(source.fixed64(), source.varint(Long.MAX_VALUE));
    }

    /** A cheap upper bound of the encoded length in bytes. */
    public static long sizeBound(KeyRecord record) {
        long bound = 32
                + (record.marks() == null ? 0 : RecordMarks.MAX_BYTES)
                + 28L * record.context().size()
                + 64L * record.retiredRequests().size();
        for (Sibling sibling : record.siblings()) {
            bound += sizeBound(sibling);
        }
        StrongState strong = record.strong();
        return strong == null
                ? bound
                : bound
                        + STRONG_STATE_BYTES
                        + (long) Receipts.MAX_RECEIPT_BYTES
                                * strong.receipts().list().size();
    }

    /** A cheap upper bound of the bytes that a sibling adds to a record. */
    public static long sizeBound(Sibling sibling) {
        DocumentEntry entry = sibling.entry();
        return 24L * sibling.aliases().size()
                + (sibling.basisHlc() == 0 ? 0 : BASIS_BYTES)
                + sizeBound(sibling.content())
                + (entry == null ? 0 : DocumentEntryCodec.sizeBound(entry));
    }

    /** A cheap upper bound of the bytes that a sibling with this content adds to a record. */
    public static long sizeBound(Content content) {
        long bound = 96 + content.value().length() + 3L * content.contentType().length();
        if (content.metadata().isEmpty()) {
            return bound;
        }
        for (var entry : content.metadata().entrySet()) {
            bound += 8 + 3L * (entry.getKey().length() + entry.getValue().length());
        }
        return bound;
    }

    private static int write(KeyRecord record, ByteSink sink) {
        RecordMarks marks = record.marks();
        sink.fixed8(marks == null ? VERSION : VERSION_WITH_MARKS);
        StrongState strong = record.strong();
        sink.fixed8(strong != null ? STRONG_MODE : record.mode() == SiblingsMode.LWW ? 1 : 0);
        ContextCodec.write(record.context(), sink);
        sink.varint(record.siblings().size());
        long previousActor = 0;
        int contentBytes = 0;
        for (Sibling sibling : record.siblings()) {
            contentBytes += writeSibling(sibling, previousActor, record.hlc(), sink);
            previousActor = sibling.dot().actor();
        }
        RetiredRequestsCodec.write(record, sink);
        if (marks != null) {
            marks.write(record.hlc(), sink);
        }
        if (strong != null) {
            strong.ballot().write(sink);
            strong.receipts().write(sink.varint(strong.highestFencingToken()));
        }
        return contentBytes;
    }

    private static int writeSibling(Sibling sibling, long previousActor, long recordHlc, ByteSink sink) {
        RequestTag request = sibling.request();
        sink.fixed8((sibling.content().tombstone() ? TOMBSTONE : 0)
                | (sibling.content().emptied() ? EMPTIED : 0)
                | (sibling.entry() != null ? ENTRY : 0)
                | (request != null ? REQUEST : 0)
                | (sibling.mayHaveTwin() ? TWIN : 0)
                | (sibling.basisHlc() != 0 ? BASIS : 0)
                | (sibling.aliases().isEmpty() ? 0 : ALIASES));
        ContextCodec.writeDot(previousActor, sibling.dot(), sink);
        sink.varint(recordHlc - sibling.hlc());
        if (request != null) {
            writeRequest(request, sink);
        }
        if (!sibling.aliases().isEmpty()) {
            sink.varint(sibling.aliases().size());
            long previousAliasActor = sibling.dot().actor();
            for (Dot alias : sibling.aliases()) {
                ContextCodec.writeDot(previousAliasActor, alias, sink);
                previousAliasActor = alias.actor();
            }
        }
        if (sibling.basisHlc() != 0) {
            sink.varint(recordHlc - sibling.basisHlc());
        }
        int contentStart = sink.size();
        ContentCodec.write(sibling.content(), sibling.hlc(), sink);
        if (sibling.entry() != null) {
            DocumentEntryCodec.write(sibling.entry(), sink);
        }
        return sibling.content().tombstone() ? 0 : sink.size() - contentStart;
    }

    static void writeRequest(RequestTag request, ByteSink sink) {
        sink.fixed64(request.id().high());
        sink.fixed64(request.id().low());
        sink.fixed64(request.valueHash());
    }

    static RequestTag readRequest(ByteSource source) throws MalformedRecordException {
        return new RequestTag(new RequestId(source.fixed64(), source.fixed64()), source.fixed64());
    }

    private static KeyRecord read(ByteSource source) throws MalformedRecordException {
        int version = source.fixed8();
        boolean hasMarks = version == VERSION_WITH_MARKS;
        if (version != VERSION && !hasMarks) {
            throw new MalformedRecordException("record version " + version + ", known up to " + VERSION_WITH_MARKS);
        }
        int mode = source.fixed8();
        if (mode > STRONG_MODE || (hasMarks && mode == STRONG_MODE)) {
            throw new MalformedRecordException("record mode " + mode);
        }
        CausalContext context = ContextCodec.read(source);
        List<Sibling> siblings = readSiblings(context, hasMarks, source);
        List<RetiredRequest> retired = RetiredRequestsCodec.read(context, hasMarks, source);
        RecordMarks marks = hasMarks ? RecordMarks.read(context.hlc(), source) : null;
        StrongState strong = mode == STRONG_MODE
                ? new StrongState(StrongBallot.read(source), source.varint(), Receipts.read(source, context.hlc()))
                : null;
        source.requireEnd();
        if (mode != 0 && siblings.size() > 1) {
            throw new MalformedRecordException(siblings.size() + " siblings in a last-writer-wins record");
        }
        return new KeyRecord(
                context, siblings, mode == 0 ? SiblingsMode.KEEP : SiblingsMode.LWW, retired, strong, marks);
    }

    private static List<Sibling> readSiblings(CausalContext context, boolean hasMarks, ByteSource source)
            throws MalformedRecordException {
        int count = source.readCount(MIN_SIBLING_BYTES);
        if (count == 1) {
            return List.of(readSibling(0, context, hasMarks, source));
        }
        List<Sibling> siblings = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            Sibling previous = i == 0 ? null : siblings.get(i - 1);
            Sibling sibling = readSibling(previous == null ? 0 : previous.dot().actor(), context, hasMarks, source);
            if (previous != null && previous.dot().compareTo(sibling.dot()) >= 0) {
                throw new MalformedRecordException("sibling " + sibling.dot() + " out of order");
            }
            siblings.add(sibling);
        }
        return siblings;
    }

    private static Sibling readSibling(long previousActor, CausalContext context, boolean hasMarks, ByteSource source)
            throws MalformedRecordException {
        int allFlags = source.fixed8();
        int flags = hasMarks ? allFlags & ~(TWIN | BASIS) : allFlags;
        boolean isEntry = (flags & ~TOMBSTONE) == ENTRY;
        if ((flags >= ENTRY && !isEntry) || (flags & (REQUEST | ALIASES)) == ALIASES) {
            throw new MalformedRecordException("sibling flags " + flags);
        }
        Dot dot = ContextCodec.readDot(previousActor, source);
        long hlc = context.hlc() - source.varint(context.hlc());
        RequestTag request = (flags & REQUEST) == 0 ? null : readRequest(source);
        List<Dot> aliases = (flags & ALIASES) == 0 ? List.of() : readAliases(dot, context, source);
        if (!context.covers(dot)) {
            throw new MalformedRecordException("sibling " + dot + " outside of the record's context");
        }
        boolean mayHaveTwin = (allFlags & TWIN) != 0;
        long basisHlc = (allFlags & BASIS) == 0 ? 0 : RecordMarks.readTimestamp(context.hlc(), source);
        Content content = ContentCodec.read((flags & TOMBSTONE) != 0, hlc, source);
        if (isEntry) {
            DocumentEntry entry = DocumentEntryCodec.read(source);
            if (entry.isValue() == content.tombstone()) {
                throw new MalformedRecordException("document entry " + dot + " with the flags " + flags);
            }
            return new Sibling(dot, hlc, content, null, List.of(), entry, mayHaveTwin, basisHlc);
        }
        return new Sibling(
                dot,
                hlc,
                (flags & EMPTIED) == 0 ? content : toEmptied(content),
                request,
                aliases,
                null,
                mayHaveTwin,
                basisHlc);
    }

    private static Content toEmptied(Content content) throws MalformedRecordException {
        boolean empty = content.value().length() == 0
                && content.contentType().isEmpty()
                && content.metadata().isEmpty();
        if (!empty || content.expiryMillis() == 0) {
            throw new MalformedRecordException("emptied sibling with content or without an expiry");
        }
        return content.asEmptied();
    }

    private static List<Dot> readAliases(Dot dot, CausalContext context, ByteSource source)
            throws MalformedRecordException {
        int count = source.readCount(4);
        if (count == 0) {
            throw new MalformedRecordException("empty list of aliases");
        }
        List<Dot> aliases = new ArrayList<>(count);
        Dot previous = dot;
        for (int i = 0; i < count; i++) {
            Dot alias = ContextCodec.readDot(previous.actor(), source);
            if (previous.compareTo(alias) >= 0 || !context.covers(alias)) {
                throw new MalformedRecordException("alias " + alias + " out of order or outside of the context");
            }
            aliases.add(alias);
            previous = alias;
        }
        return aliases;
    }
}
