package io.gramme.node.replication.coordinator.replica;

import io.gramme.common.bytes.ByteSink;
import io.gramme.node.replication.coordinator.KeyReplicaState;
import io.gramme.node.replication.coordinator.KeyReplicaState.Copy;
import io.gramme.node.replication.coordinator.KeyReplicaState.Version;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.CausalContext;
import io.gramme.node.store.causality.ContextCodec;
import io.gramme.node.store.causality.Dot;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.SiblingsMode;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.node.store.document.EntryCounts;
import io.gramme.node.store.storage.KeySpace;
import java.util.ArrayList;
import java.util.List;

/**
 * The wire format of a {@link KeyReplicaState}. The first byte is the format version. The parts that only a strong key
 * or a document has are announced by flags, so the state of any other key is encoded as older releases expect.
 */
public final class KeyReplicaStateCodec {
    private static final int VERSION = 2;
    private static final int MAX_TEXT_BYTES = 1024;
    private static final int MAX_NODE_INDEX = 4095;
    private static final int MIN_COPY_BYTES = 14;
    private static final int MIN_VERSION_BYTES = 10;
    private static final int DURABLE = 1;
    private static final int LWW = 2;
    private static final int STRONG = 4;
    private static final int DOCUMENT = 8;
    private static final int PURGED = 1;
    private static final int ACCEPTOR = 2;

    private KeyReplicaStateCodec() {}

    public static byte[] encode(KeyReplicaState state) {
        ByteSink sink = new ByteSink(256);
        sink.fixed8(VERSION);
        KeyReplicaState.Acceptor acceptor = state.acceptor();
        sink.fixed8((state.purged() ? PURGED : 0) | (acceptor != null ? ACCEPTOR : 0));
        if (acceptor != null) {
            acceptor.promise().write(sink);
            sink.fixed8(acceptor.isVoting() ? 1 : 0);
        }
        sink.fixed8(state.readAuthority().code());
        sink.varint(state.lastRepairMillis());
        sink.varint(state.unreadable().size());
        state.unreadable().forEach(sink::text);
        sink.varint(state.copies().size());
        state.copies().forEach(copy -> write(copy, sink));
        return sink.toByteArray();
    }

    private static void write(Copy copy, ByteSink sink) {
        sink.fixed8(copy.space().code());
        sink.fixed64(copy.versionHash());
        sink.varint(copy.bytes());
        KeyReplicaState.Strong strong = copy.strong();
        EntryCounts document = copy.document();
        sink.fixed8((copy.durable() ? DURABLE : 0)
                | (copy.mode() == SiblingsMode.LWW ? LWW : 0)
                | (strong != null ? STRONG : 0)
                | (document != null ? DOCUMENT : 0));
        if (strong != null) {
            strong.ballot().write(sink);
            sink.fixed8(strong.isVote() ? 1 : 0)
                    .varint(strong.highestFencingToken())
                    .varint(strong.receiptCount())
                    .varint(strong.receiptHorizon());
        }
        if (document != null) {
            sink.varint(document.registers()).varint(document.elements()).varint(document.counterShares());
            sink.varint(document.counterResets()).varint(document.receipts()).varint(document.doubledPatches());
            sink.varint(document.plainValues()).varint(document.oldestReceiptMillis());
        }
        ContextCodec.write(copy.context(), sink);
        sink.varint(copy.hintedFor().size());
        copy.hintedFor().forEach(sink::varint);
        sink.varint(copy.versions().size());
        for (Version version : copy.versions()) {
            ContextCodec.writeDot(0, version.dot(), sink);
            sink.varint(version.hlc());
            sink.fixed8(version.tombstone() ? 1 : 0);
            sink.varint(version.bytes());
            sink.text(version.contentType());
            sink.varint(version.lastModifiedMillis());
            sink.varint(version.expiryMillis());
            sink.varint(version.duplicateDotCount());
        }
    }

    /** @throws MalformedRecordException if the body was not produced by {@link #encode} */
    public static KeyReplicaState decode(byte[] body) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        int version = source.fixed8();
        if (version != VERSION) {
            throw new MalformedRecordException("unsupported key state version " + version);
        }
        int flags = source.fixed8();
        KeyReplicaState.Acceptor acceptor = (flags & ACCEPTOR) == 0
                ? null
                : new KeyReplicaState.Acceptor(StrongBallot.read(source), source.fixed8() == 1);
        KeyReplicaState.ReadAuthority vote = KeyReplicaState.ReadAuthority.ofCode(source.fixed8());
        long lastRepairMillis = source.varint(Long.MAX_VALUE);
        List<String> unreadable = new ArrayList<>();
        for (int remaining = source.readCount(1); remaining > 0; remaining--) {
            unreadable.add(source.text(MAX_TEXT_BYTES));
        }
        List<Copy> copies = new ArrayList<>();
        for (int remainingCopies = source.readCount(MIN_COPY_BYTES); remainingCopies > 0; remainingCopies--) {
            copies.add(readCopy(source));
        }
        source.requireEnd();
        return new KeyReplicaState(copies, unreadable, (flags & PURGED) != 0, lastRepairMillis, vote, acceptor);
    }

    private static Copy readCopy(ByteSource source) throws MalformedRecordException {
        KeySpace space = spaceOf(source.fixed8());
        long versionHash = source.fixed64();
        int bytes = (int) source.varint(Integer.MAX_VALUE);
        int flags = source.fixed8();
        KeyReplicaState.Strong strong = (flags & STRONG) == 0 ? null : readStrong(source);
        EntryCounts document = (flags & DOCUMENT) == 0 ? null : readDocument(source);
        CausalContext context = ContextCodec.read(source);
        List<Integer> hintedFor = new ArrayList<>();
        for (int remaining = source.readCount(1); remaining > 0; remaining--) {
            hintedFor.add((int) source.varint(MAX_NODE_INDEX));
        }
        List<Version> versions = new ArrayList<>();
        for (int remainingVersions = source.readCount(MIN_VERSION_BYTES); remainingVersions > 0; remainingVersions--) {
            versions.add(readVersion(source));
        }
        SiblingsMode mode = (flags & LWW) != 0 ? SiblingsMode.LWW : SiblingsMode.KEEP;
        return new Copy(
                space,
                versionHash,
                bytes,
                (flags & DURABLE) != 0,
                mode,
                context,
                versions,
                hintedFor,
                strong,
                document);
    }

    private static EntryCounts readDocument(ByteSource source) throws MalformedRecordException {
        int[] counts = new int[7];
        for (int i = 0; i < counts.length; i++) {
            counts[i] = (int) source.varint(Integer.MAX_VALUE);
        }
        return new EntryCounts(
                counts[0],
                counts[1],
                counts[2],
                counts[3],
                counts[4],
                counts[5],
                counts[6],
                source.varint(Long.MAX_VALUE));
    }

    private static KeyReplicaState.Strong readStrong(ByteSource source) throws MalformedRecordException {
        return new KeyReplicaState.Strong(
                StrongBallot.read(source),
                source.fixed8() == 1,
                source.varint(Long.MAX_VALUE),
                (int) source.varint(Integer.MAX_VALUE),
                source.varint(Long.MAX_VALUE));
    }

    private static Version readVersion(ByteSource source) throws MalformedRecordException {
        Dot dot = ContextCodec.readDot(0, source);
        long hlc = source.varint(Long.MAX_VALUE);
        boolean tombstone = source.fixed8() == 1;
        int bytes = (int) source.varint(Integer.MAX_VALUE);
        String contentType = source.text(MAX_TEXT_BYTES);
        long lastModifiedMillis = source.varint(Long.MAX_VALUE);
        long expiryMillis = source.varint(Long.MAX_VALUE);
        return new Version(dot, hlc, tombstone, bytes, contentType, lastModifiedMillis, expiryMillis, (int)
                source.varint(Integer.MAX_VALUE));
    }

    private static KeySpace spaceOf(int code) throws MalformedRecordException {
        try {
            return KeySpace.ofCode(code);
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException(String.valueOf(e.getMessage()));
        }
    }
}
