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
 * The 34-byte header of every message: form (1), format version (1), cluster id (16), and an HMAC-SHA256 of all other
 * bytes, truncated to 16. A packet is parsed only if its cluster id and signature are valid.
 */
final class Envelope {
    /** The type of a message. It is signed, so that one type cannot be passed off as the other. */
    enum Form {
        DATAGRAM('g'),
        STATE('s');

        private final byte mark;

        Form(char mark) {
            this.mark = (byte) mark;
        }
    }

    /** The result of checking an envelope. */
    enum Opening {
        OPENED,
        OTHER_CLUSTER,
        UNSIGNED,
        MALFORMED
    }

    static final int BYTES = 34;
    private static final int VERSION = 1;
    private static final int SIGNATURE_AT = 18;
    private static final int SIGNATURE_BYTES = 16;

    private final ClusterId cluster;
    private final Mac current;
    private final @Nullable Mac previous;

    Envelope(ClusterId cluster, Secrets secrets) {
        this.cluster = cluster;
        this.current = mac(secrets.current());
        byte[] previousKey = secrets.previous();
        this.previous = previousKey == null ? null : mac(previousKey);
    }

    /** Returns a writer that starts with an unsigned envelope. Finish it with {@link #seal}. */
    ByteSink open(Form form, int capacity) {
        ByteSink out = new ByteSink(capacity);
        return out.raw(form.mark)
                .raw(VERSION)
                .fixed64(cluster.high())
                .fixed64(cluster.low())
                .fixed64(0)
                .fixed64(0);
    }

    byte[] seal(ByteSink out) {
        byte[] bytes = out.toByteArray();
        System.arraycopy(sign(current, bytes), 0, bytes, SIGNATURE_AT, SIGNATURE_BYTES);
        return bytes;
    }

    Opening check(Form form, byte[] bytes) {
        if (bytes.length < BYTES || bytes[0] != form.mark || bytes[1] != VERSION) {
            return Opening.MALFORMED;
        }
        if (!clusterOf(bytes).equals(cluster)) {
            return Opening.OTHER_CLUSTER;
        }
        boolean signed = isSigned(current, bytes) || (previous != null && isSigned(previous, bytes));
        return signed ? Opening.OPENED : Opening.UNSIGNED;
    }

    static ClusterId clusterOf(byte[] bytes) {
        ByteReader<Malformed> in = new ByteReader<>(bytes, 2, bytes.length, Malformed::new);
        return new ClusterId(in.fixed64(), in.fixed64());
    }

    private static boolean isSigned(Mac mac, byte[] bytes) {
        byte[] claimed = Arrays.copyOfRange(bytes, SIGNATURE_AT, BYTES);
        return MessageDigest.isEqual(Arrays.copyOf(sign(mac, bytes), SIGNATURE_BYTES), claimed);
    }

    private static byte[] sign(Mac mac, byte[] bytes) {
        mac.update(bytes, 0, SIGNATURE_AT);
        mac.update(bytes, BYTES, bytes.length - BYTES);
        return mac.doFinal();
    }

    private static Mac mac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is not available", e);
        }
    }
}
