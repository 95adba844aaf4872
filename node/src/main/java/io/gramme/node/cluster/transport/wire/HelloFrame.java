package io.gramme.node.cluster.transport.wire;

import io.gramme.node.cluster.transport.ClusterSecret;
import io.gramme.node.cluster.transport.Hello;
import io.gramme.node.cluster.transport.wire.FrameReader.PeerProtocolException;
import io.gramme.ring.ClusterId;
import io.gramme.ring.Epoch;
import io.gramme.ring.NodeId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The wire form of one side's hello: magic, supported protocol versions, {@link Hello}, challenge, and the ids of its
 * keys. A key id is a hash that reveals nothing else about the key. Fields are fixed-width and big-endian.
 */
record HelloFrame(int minVersion, int maxVersion, Hello hello, byte[] challenge, List<Long> keyIds) {
    static final int MAGIC = 0x47524d31;
    static final int CHALLENGE_BYTES = 16;
    /** Version 1 supports only plaintext streams. */
    static final int OLDEST_VERSION = 1;
    /** From version 2, streams are encrypted if there is a secret. The hello has the same layout as in version 1. */
    static final int ENCRYPTED_VERSION = 2;

    /** From version 3, a message can carry the largest record that a node can store, and not just half of it. */
    static final int LARGE_RECORDS_VERSION = 3;

    private static final int FIXED_BYTES = 4 + 1 + 1 + 16 + 16 + 8 * 8 + CHALLENGE_BYTES + 1;
    private static final int MAX_KEYS = 8;
    private static final byte[] KEY_ID = "key id".getBytes(StandardCharsets.US_ASCII);

    static long idOf(byte[] key) {
        return FrameBatch.readLong(ClusterSecret.hmac(key, KEY_ID), 0);
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(FIXED_BYTES + 8 * keyIds.size());
        out.putInt(MAGIC).put((byte) minVersion).put((byte) maxVersion);
        ClusterId cluster = hello.cluster();
        out.putLong(cluster == null ? 0 : cluster.high()).putLong(cluster == null ? 0 : cluster.low());
        Hello.ProcessId process = hello.process();
        out.putLong(process.node().high()).putLong(process.node().low());
        out.putLong(process.bootCounter()).putLong(process.nonce());
        out.putLong(hello.disk().generation()).putLong(hello.disk().counterRangeEnd());
        out.putLong(hello.disk().syncedSequence());
        out.putLong(hello.ring().epoch().packed()).putLong(hello.ring().hash());
        out.putLong(hello.seedListHash()).put(challenge).put((byte) keyIds.size());
        keyIds.forEach(out::putLong);
        return out.array();
    }

    /** Decodes a hello that fills the range except for {@code trailingBytes} trailing bytes. */
    static HelloFrame decode(byte[] bytes, int offset, int length, int trailingBytes) throws PeerProtocolException {
        ByteBuffer in = ByteBuffer.wrap(bytes, offset, length);
        try {
            if (in.getInt() != MAGIC) {
                throw new PeerProtocolException("not a Gramme peer");
            }
            int minVersion = in.get() & 0xff;
            int maxVersion = in.get() & 0xff;
            if (minVersion > LARGE_RECORDS_VERSION || maxVersion < OLDEST_VERSION) {
                // The remaining fields may have a different layout.
                return new HelloFrame(minVersion, maxVersion, UNKNOWN_PEER, new byte[CHALLENGE_BYTES], List.of());
            }
            Hello hello = readHello(in);
            byte[] challenge = new byte[CHALLENGE_BYTES];
            in.get(challenge);
            int keyCount = in.get() & 0xff;
            if (keyCount > MAX_KEYS || in.remaining() != keyCount * 8 + trailingBytes) {
                throw new PeerProtocolException("hello of the wrong length");
            }
            List<Long> keyIds = new ArrayList<>(keyCount);
            for (int i = 0; i < keyCount; i++) {
                keyIds.add(in.getLong());
            }
            return new HelloFrame(minVersion, maxVersion, hello, challenge, keyIds);
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new PeerProtocolException("malformed hello");
        }
    }

    private static final Hello UNKNOWN_PEER = new Hello(
            null,
            new Hello.ProcessId(new NodeId(0, 0), 0, 0),
            new Hello.Disk(0, 0, 0),
            new Hello.RingState(Epoch.NONE, 0),
            0);

    private static Hello readHello(ByteBuffer in) {
        long high = in.getLong();
        long low = in.getLong();
        ClusterId cluster = high == 0 && low == 0 ? null : new ClusterId(high, low);
        NodeId node = new NodeId(in.getLong(), in.getLong());
        Hello.ProcessId process = new Hello.ProcessId(node, in.getLong(), in.getLong());
        Hello.Disk disk = new Hello.Disk(in.getLong(), in.getLong(), in.getLong());
        Hello.RingState ring = new Hello.RingState(Epoch.unpack(in.getLong()), in.getLong());
        return new Hello(cluster, process, disk, ring, in.getLong());
    }

    /** Returns the newest version that both nodes support, or 0 if there is none. */
    static int commonVersion(HelloFrame first, HelloFrame second) {
        int newest = Math.min(first.maxVersion, second.maxVersion);
        return newest >= Math.max(first.minVersion, second.minVersion) ? newest : 0;
    }

    /** Whether the range ends with the proof. The comparison takes constant time. */
    static boolean endsWith(byte[] bytes, int offset, int length, byte[] proof) {
        if (length < proof.length) {
            return false;
        }
        int end = offset + length;
        return MessageDigest.isEqual(Arrays.copyOfRange(bytes, end - proof.length, end), proof);
    }
}
