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
import io.gramme.node.store.storage.Space;
import java.util.ArrayList;
import java.util.List;

/**
 * The wire format of a {@link KeyReplicaState}. The first byte is the format version. The parts that only a strong key
 * or a document has are announced by flags, so the state of any other key is encoded as older releases expect.
 */
public final class KeyReplicaStateCodec {
    private static final int VERSION = 2;
    private static final int MAX_TEXT = 1024;
    private static final int MAX_INDEX = 4095;
    private static final int MIN_COPY_BYTES = 14;
    private static final int MIN_VERSION_BYTES = 10;
    private static final int DURABLE = 1;
    private static final int LWW = 2;
    private static final int STRONG = 4;
    private static final int DOCUMENT = 8;
    private static final int PURGED = 1;
    private static final int ACCEPTOR = 2;

    private KeyReplicaStateCodec() {}

    public static byte[] encode(KeyReplicaState account) {
        ByteSink sink = new ByteSink(256);
        sink.raw(VERSION);
        KeyReplicaState.Acceptor acceptor = account.acceptor();
        sink.raw((account.purged() ? PURGED : 0) | (acceptor != null ? ACCEPTOR : 0));
        if (acceptor != null) {
            acceptor.promise().write(sink);
            sink.raw(acceptor.votes() ? 1 : 0);
        }
        sink.raw(account.vote().code());
        sink.varint(account.lastRepairMillis());
        sink.varint(account.unreadable().size());
        account.unreadable().forEach(sink::text);
        sink.varint(account.copies().size());
        account.copies().forEach(copy -> write(copy, sink));
        return sink.toByteArray();
    }

    private static void write(Copy copy, ByteSink sink) {
        sink.raw(copy.space().code());
        sink.fixed64(copy.versionHash());
        sink.varint(copy.bytes());
        KeyReplicaState.Strong strong = copy.strong();
        EntryCounts document = copy.document();
        sink.raw((copy.durable() ? DURABLE : 0)
                | (copy.mode() == SiblingsMode.LWW ? LWW : 0)
                | (strong != null ? STRONG : 0)
                | (document != null ? DOCUMENT : 0));
        if (strong != null) {
            strong.ballot().write(sink);
            sink.raw(strong.isVote() ? 1 : 0)
                    .varint(strong.fence())
                    .varint(strong.receipts())
                    .varint(strong.horizon());
        }
        if (document != null) {
            sink.varint(document.registers()).varint(document.elements()).varint(document.shares());
            sink.varint(document.resets()).varint(document.receipts()).varint(document.doubledPatches());
            sink.varint(document.plainValues()).varint(document.oldestReceiptMillis());
        }
        ContextCodec.write(copy.context(), sink);
        sink.varint(copy.keptFor().size());
        copy.keptFor().forEach(sink::varint);
        sink.varint(copy.versions().size());
        for (Version version : copy.versions()) {
            ContextCodec.writeDot(0, version.dot(), sink);
            sink.varint(version.hlc());
            sink.raw(version.tombstone() ? 1 : 0);
            sink.varint(version.bytes());
            sink.text(version.contentType());
            sink.varint(version.lastModifiedMillis());
            sink.varint(version.expiryMillis());
            sink.varint(version.aliases());
        }
    }

    /** @throws MalformedRecordException if the body was not produced by {@link #encode} */
    public static KeyReplicaState decode(byte[] body) throws MalformedRecordException {
        ByteSource source = new ByteSource(body, 0);
        int version = source.raw();
        if (version != VERSION) {
            throw new MalformedRecordException("unsupported key state version " + version);
        }
        int flags = source.raw();
        KeyReplicaState.Acceptor acceptor = (flags & ACCEPTOR) == 0
                ? null
                : new KeyReplicaState.Acceptor(StrongBallot.read(source), source.raw() == 1);
        KeyReplicaState.Vote vote = KeyReplicaState.Vote.ofCode(source.raw());
        long lastRepair = source.varint(Long.MAX_VALUE);
        List<String> unreadable = new ArrayList<>();
        for (int left = source.count(1); left > 0; left--) {
            unreadable.add(source.text(MAX_TEXT));
        }
        List<Copy> copies = new ArrayList<>();
        for (int left = source.count(MIN_COPY_BYTES); left > 0; left--) {
            copies.add(readCopy(source));
        }
        source.end();
        return new KeyReplicaState(copies, unreadable, (flags & PURGED) != 0, lastRepair, vote, acceptor);
    }

    private static Copy readCopy(ByteSource source) throws MalformedRecordException {
        Space space = space(source.raw());
        long versionHash = source.fixed64();
        int bytes = (int) source.varint(Integer.MAX_VALUE);
        int flags = source.raw();
        KeyReplicaState.Strong strong = (flags & STRONG) == 0 ? null : readStrong(source);
        EntryCounts document = (flags & DOCUMENT) == 0 ? null : readDocument(source);
        CausalContext context = ContextCodec.read(source);
        List<Integer> keptFor = new ArrayList<>();
        for (int left = source.count(1); left > 0; left--) {
            keptFor.add((int) source.varint(MAX_INDEX));
        }
        List<Version> versions = new ArrayList<>();
        for (int left = source.count(MIN_VERSION_BYTES); left > 0; left--) {
            versions.add(readVersion(source));
        }
        SiblingsMode mode = (flags & LWW) != 0 ? SiblingsMode.LWW : SiblingsMode.KEEP;
        return new Copy(
                space, versionHash, bytes, (flags & DURABLE) != 0, mode, context, versions, keptFor, strong, document);
    }

    private static EntryCounts readDocument(ByteSource source) throws MalformedRecordException {
        int[] n = new int[7];
        for (int i = 0; i < n.length; i++) {
            n[i] = (int) source.varint(Integer.MAX_VALUE);
        }
        return new EntryCounts(n[0], n[1], n[2], n[3], n[4], n[5], n[6], source.varint(Long.MAX_VALUE));
    }

    private static KeyReplicaState.Strong readStrong(ByteSource source) throws MalformedRecordException {
        return new KeyReplicaState.Strong(
                StrongBallot.read(source),
                source.raw() == 1,
                source.varint(Long.MAX_VALUE),
                (int) source.varint(Integer.MAX_VALUE),
                source.varint(Long.MAX_VALUE));
    }

    private static Version readVersion(ByteSource source) throws MalformedRecordException {
        Dot dot = ContextCodec.readDot(0, source);
        long hlc = source.varint(Long.MAX_VALUE);
        boolean tombstone = source.raw() == 1;
        int bytes = (int) source.varint(Integer.MAX_VALUE);
        String type = source.text(MAX_TEXT);
        long modified = source.varint(Long.MAX_VALUE);
        long expiry = source.varint(Long.MAX_VALUE);
        return new Version(dot, hlc, tombstone, bytes, type, modified, expiry, (int) source.varint(Integer.MAX_VALUE));
    }

    private static Space space(int code) throws MalformedRecordException {
        try {
            return Space.ofCode(code);
        } catch (IllegalArgumentException unknown) {
            throw new MalformedRecordException(String.valueOf(unknown.getMessage()));
        }
    }
}
