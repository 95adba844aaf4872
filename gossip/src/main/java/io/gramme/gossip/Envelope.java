package io.gramme.gossip;

import io.gramme.common.bytes.ByteReader;
import io.gramme.common.bytes.ByteSink;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Arrays;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The 34-byte header of every message: type (1), format version (1), cluster id (16), and an HMAC-SHA256 of all other
 * bytes, truncated to 16. A packet is parsed only if its cluster id and signature are valid.
 */
final class Envelope {
    /** The type of a message. It is signed, so that one type cannot be passed off as the other. */
    enum MessageType {
        DATAGRAM('g'),
        STATE('s');

        private final byte code;

        MessageType(char code) {
            this.code = (byte) code;
        }
    }

    /** The result of checking an envelope. */
    enum CheckResult {
        VALID,
        OTHER_CLUSTER,
        UNSIGNED,
        MALFORMED
    }

    static final int HEADER_BYTES = 34;
    private static final int VERSION = 1;
    private static final int SIGNATURE_OFFSET = 18;
    private static final int SIGNATURE_BYTES = 16;

    private final ClusterId cluster;
    private final Mac currentMac;
    private final @Nullable Mac previousMac;

    Envelope(ClusterId cluster, Secrets secrets) {
        this.cluster = cluster;
        this.currentMac = newMac(secrets.current());
        byte[] previousKey = secrets.previous();
        this.previousMac = previousKey == null ? null : newMac(previousKey);
    }

    /** Returns a writer that starts with an unsigned envelope. Finish it with {@link #seal}. */
    ByteSink begin(MessageType type, int capacity) {
        ByteSink out = new ByteSink(capacity);
        return out.fixed8(type.code)
                .fixed8(VERSION)
                .fixed64(cluster.high())
                .fixed64(cluster.low())
                .fixed64(0)
                .fixed64(0);
    }

    byte[] seal(ByteSink out) {
        byte[] bytes = out.toByteArray();
        System.arraycopy(sign(currentMac, bytes), 0, bytes, SIGNATURE_OFFSET, SIGNATURE_BYTES);
        return bytes;
    }

    CheckResult check(MessageType type, byte[] bytes) {
        if (bytes.length < HEADER_BYTES || bytes[0] != type.code || bytes[1] != VERSION) {
            return CheckResult.MALFORMED;
        }
        if (!clusterOf(bytes).equals(cluster)) {
            return CheckResult.OTHER_CLUSTER;
        }
        boolean signed = isSigned(currentMac, bytes) || (previousMac != null && isSigned(previousMac, bytes));
        return signed ? CheckResult.VALID : CheckResult.UNSIGNED;
    }

    static ClusterId clusterOf(byte[] bytes) {
        ByteReader<MalformedException> in = new ByteReader<>(bytes, 2, bytes.length, MalformedException::new);
        return new ClusterId(in.fixed64(), in.fixed64());
    }

    private static boolean isSigned(Mac mac, byte[] bytes) {
        byte[] signature = Arrays.copyOfRange(bytes, SIGNATURE_OFFSET, HEADER_BYTES);
        return MessageDigest.isEqual(Arrays.copyOf(sign(mac, bytes), SIGNATURE_BYTES), signature);
    }

    private static byte[] sign(Mac mac, byte[] bytes) {
        mac.update(bytes, 0, SIGNATURE_OFFSET);
        mac.update(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
        return mac.doFinal();
    }

    private static Mac newMac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is not available", e);
        }
    }
}
