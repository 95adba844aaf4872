package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.store.causality.DocumentEntry.Element;
import io.gramme.node.store.causality.DocumentEntry.Exclusion;
import io.gramme.node.store.causality.DocumentEntry.Increment;
import io.gramme.node.store.causality.DocumentEntry.PatchReceipt;
import io.gramme.node.store.causality.DocumentEntry.PatchTag;
import io.gramme.node.store.causality.DocumentEntry.Register;
import io.gramme.node.store.causality.DocumentEntry.Removal;
import io.gramme.node.store.causality.DocumentEntry.Reset;
import io.gramme.node.store.causality.DocumentEntry.Share;
import java.util.List;

/**
 * Encodes the entries of documents. A total or amount is a sign byte and a varint, inverted if it is negative.
 *
 * <pre>
 * entry = 1 path json | 2 path json | 3 path json       register, element, exclusion
 *       | 4 path first total revision                   share
 *       | 5 dot last total                              reset
 *       | 6                                             receipt without a tag
 *       | 7 sender(8) number fingerprint(8) writes n (path amount)*
 *       | 8 (as 7) n dot*                               receipt with the receipts seen, from feature level 5 on
 *       | 9 n subject(8)* n dot* replaced               removal, from feature level 5 on
 *       | 10 digest(8) (7 or 8)                         receipt with a digest, from feature level 5 on
 * path  = n name*
 * </pre>
 */
final class DocumentEntryCodec {
    private static final int REGISTER = 1;
    private static final int ELEMENT = 2;
    private static final int EXCLUSION = 3;
    private static final int SHARE = 4;
    private static final int RESET = 5;
    private static final int UNTAGGED_RECEIPT = 6;
    private static final int RECEIPT = 7;
    private static final int RECEIPT_WITH_SEEN = 8;
    private static final int REMOVAL = 9;
    private static final int RECEIPT_WITH_DIGEST = 10;

    /** Above the depth that a patch may have. It bounds the recursion of the readers. */
    private static final int MAX_PATH_DEPTH = 64;

    private static final int MAX_WRITES = 1 << 20;
    private static final int NUMERIC_FIELDS_BYTES = 48;
    private static final int DOT_BYTES = 24;

    private DocumentEntryCodec() {}

    static void write(DocumentEntry entry, ByteSink sink) {
        if (entry instanceof Register register) {
            path(register.path(), sink.fixed8(REGISTER)).text(register.json());
        } else if (entry instanceof Element element) {
            path(element.path(), sink.fixed8(ELEMENT)).text(element.json());
        } else if (entry instanceof Exclusion exclusion) {
            path(exclusion.path(), sink.fixed8(EXCLUSION)).text(exclusion.json());
        } else if (entry instanceof Share share) {
            path(share.path(), sink.fixed8(SHARE)).varint(share.first());
            signed(share.total(), sink).varint(share.revision());
        } else if (entry instanceof Reset reset) {
            ContextCodec.writeDot(0, reset.series(), sink.fixed8(RESET));
            signed(reset.total(), sink.varint(reset.last()));
        } else if (entry instanceof Removal removal) {
            sink.fixed8(REMOVAL).varint(removal.subjects().size());
            removal.subjects().forEach(sink::fixed64);
            dots(removal.seen(), sink).fixed8(removal.replaced() ? 1 : 0);
        } else {
            writeReceipt((PatchReceipt) entry, sink);
        }
    }

    private static void writeReceipt(PatchReceipt receipt, ByteSink sink) {
        PatchTag tag = receipt.tag();
        if (tag == null) {
            sink.fixed8(UNTAGGED_RECEIPT);
            return;
        }
        List<Dot> seen = receipt.seen();
        if (receipt.digest() != 0) {
            sink.fixed8(RECEIPT_WITH_DIGEST).fixed64(receipt.digest());
        }
        sink.fixed8(seen == null ? RECEIPT : RECEIPT_WITH_SEEN);
        sink.fixed64(tag.sender()).varint(tag.number()).fixed64(tag.fingerprint());
        sink.varint(receipt.writes()).varint(receipt.increments().size());
        for (Increment increment : receipt.increments()) {
            signed(increment.amount(), path(increment.path(), sink));
        }
        if (seen != null) {
            dots(seen, sink);
        }
    }

    private static ByteSink dots(List<Dot> dots, ByteSink sink) {
        sink.varint(dots.size());
        dots.forEach(dot -> ContextCodec.writeDot(0, dot, sink));
        return sink;
    }

    private static List<Dot> dots(ByteSource source) throws MalformedRecordException {
        Dot[] dots = new Dot[source.readCount(2)];
        for (int i = 0; i < dots.length; i++) {
            dots[i] = ContextCodec.readDot(0, source);
        }
        return List.of(dots);
    }

    private static ByteSink path(List<String> path, ByteSink sink) {
        sink.varint(path.size());
        for (int i = 0; i < path.size(); i++) {
            sink.text(path.get(i));
        }
        return sink;
    }

    static DocumentEntry read(ByteSource source) throws MalformedRecordException {
        int kind = source.fixed8();
        return switch (kind) {
            case REGISTER -> new Register(path(source), readJson(source));
            case ELEMENT -> new Element(path(source), readJson(source));
            case EXCLUSION -> new Exclusion(path(source), readJson(source));
            case SHARE -> new Share(path(source), readCounter(source), signed(source), source.varint(Long.MAX_VALUE));
            case RESET -> new Reset(ContextCodec.readDot(0, source), readCounter(source), signed(source));
            case UNTAGGED_RECEIPT -> new PatchReceipt(null, 0, List.of());
            case RECEIPT, RECEIPT_WITH_SEEN -> readReceipt(0, kind, source);
            case RECEIPT_WITH_DIGEST -> readReceipt(source.fixed64(), source.fixed8(), source);
            case REMOVAL -> readRemoval(source);
            default -> throw new MalformedRecordException("document entry of kind " + kind);
        };
    }

    private static Removal readRemoval(ByteSource source) throws MalformedRecordException {
        Long[] subjects = new Long[source.readCount(Long.BYTES)];
        for (int i = 0; i < subjects.length; i++) {
            subjects[i] = source.fixed64();
        }
        return new Removal(List.of(subjects), dots(source), source.varint(1) == 1);
    }

    private static PatchReceipt readReceipt(long digest, int kind, ByteSource source) throws MalformedRecordException {
        if (kind != RECEIPT && kind != RECEIPT_WITH_SEEN) {
            throw new MalformedRecordException("a digest before a document entry of kind " + kind);
        }
        PatchTag tag = new PatchTag(source.fixed64(), source.varint(Long.MAX_VALUE), source.fixed64());
        int writes = (int) source.varint(MAX_WRITES);
        Increment[] increments = new Increment[source.readCount(2)];
        for (int i = 0; i < increments.length; i++) {
            increments[i] = new Increment(path(source), signed(source));
        }
        return new PatchReceipt(
                tag, writes, List.of(increments), kind == RECEIPT_WITH_SEEN ? dots(source) : null, digest);
    }

    private static List<String> path(ByteSource source) throws MalformedRecordException {
        String[] names = new String[(int) source.varint(MAX_PATH_DEPTH)];
        for (int i = 0; i < names.length; i++) {
            names[i] = source.text(source.remaining());
        }
        return List.of(names);
    }

    private static String readJson(ByteSource source) throws MalformedRecordException {
        String json = source.text(source.remaining());
        if (json.isEmpty()) {
            throw new MalformedRecordException("document entry with an empty value");
        }
        return json;
    }

    private static long readCounter(ByteSource source) throws MalformedRecordException {
        long counter = source.varint(Long.MAX_VALUE);
        if (counter == 0) {
            throw new MalformedRecordException("document entry with the dot counter 0");
        }
        return counter;
    }

    private static ByteSink signed(long value, ByteSink sink) {
        return sink.fixed8(value < 0 ? 1 : 0).varint(value < 0 ? ~value : value);
    }

    private static long signed(ByteSource source) throws MalformedRecordException {
        return source.varint(1) == 0 ? source.varint() : ~source.varint();
    }

    /** A cheap upper bound of an entry's encoded length in bytes. */
    static long sizeBound(DocumentEntry entry) {
        if (entry instanceof Register register) {
            return sizeBound(register.path()) + sizeBound(register.json());
        } else if (entry instanceof Element element) {
            return sizeBound(element.path()) + sizeBound(element.json());
        } else if (entry instanceof Exclusion exclusion) {
            return sizeBound(exclusion.path()) + sizeBound(exclusion.json());
        } else if (entry instanceof Share share) {
            return sizeBound(share.path()) + NUMERIC_FIELDS_BYTES;
        } else if (entry instanceof Removal removal) {
            return NUMERIC_FIELDS_BYTES
                    + (long) Long.BYTES * removal.subjects().size()
                    + (long) DOT_BYTES * removal.seen().size();
        }
        long bound = NUMERIC_FIELDS_BYTES;
        if (entry instanceof PatchReceipt receipt) {
            List<Dot> seen = receipt.seen();
            bound += seen == null ? 0 : (long) DOT_BYTES * seen.size();
            for (int i = 0; i < receipt.increments().size(); i++) {
                bound += sizeBound(receipt.increments().get(i).path()) + 10;
            }
        }
        return bound;
    }

    private static long sizeBound(List<String> path) {
        long bound = 2;
        for (int i = 0; i < path.size(); i++) {
            bound += sizeBound(path.get(i));
        }
        return bound;
    }

    /** Long texts are measured, because three bytes for each character could exceed the largest record. */
    private static long sizeBound(String text) {
        return 5
                + (text.length() < 1024
                        ? 3L * text.length()
                        : ValueBytes.of(text).length());
    }
}
