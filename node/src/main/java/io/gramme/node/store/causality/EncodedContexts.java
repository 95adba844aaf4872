package io.gramme.node.store.causality;

import io.gramme.common.bytes.ByteSink;
import io.gramme.ring.Key;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Converts causal contexts to and from the encoded contexts that clients hold, which are opaque, authenticated and
 * bound to one key. Authentication is needed because a forged entry with a future counter would delete writes that have
 * not been made yet.
 *
 * <p>The format is base64url of: version(1) | key hash(4) | context | HMAC-SHA-256(version, key, context) truncated to
 * 8 bytes. During a secret rotation two secrets are accepted, and the first one signs.
 *
 * <p>Confined to one event loop.
 */
public final class EncodedContexts {
    /** The maximum length of an encoded context, in characters. */
    public static final int MAX_CHARACTERS = 4096;

    private static final int VERSION = 1;
    private static final int MAC_BYTES = 8;
    private static final int MAX_BYTES = MAX_CHARACTERS / 4 * 3;

    private final List<Mac> macs = new ArrayList<>();

    /** @param secrets one or two non-empty keys derived from the cluster secrets, newest first */
    public EncodedContexts(List<byte[]> secrets) {
        if (secrets.isEmpty() || secrets.size() > 2) {
            throw new IllegalArgumentException(secrets.size() + " context secrets, allowed 1 or 2");
        }
        for (byte[] secret : secrets) {
            macs.add(newMac(secret));
        }
    }

    private static Mac newMac(byte[] secret) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(secret, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(
                    "HmacSHA256 is unavailable, although every Java platform must provide it", e);
        }
    }

    /** Encodes a context. One that is too large is first reduced by {@link #shrinkToFit}. */
    public String encode(Key key, CausalContext context) {
        ByteSink sink = encodeBody(key, context);
        if (sink.size() > MAX_BYTES - MAC_BYTES) {
            sink = encodeBody(key, shrinkToFit(context));
        }
        byte[] body = sink.toByteArray();
        byte[] mac = sign(macs.get(0), key, body, body.length);
        sink.slice(mac, 0, MAC_BYTES);
        return Base64Url.encode(sink.toByteArray());
    }

    private static ByteSink encodeBody(Key key, CausalContext context) {
        ByteSink sink = new ByteSink(128);
        sink.fixed8(VERSION);
        writeKeyHash(key, sink);
        ContextCodec.write(context, sink);
        return sink;
    }

    /** Decodes and verifies a client's encoded context. Invalid input yields an outcome, not an exception. */
    public DecodedContext decode(Key key, String encoded) {
        if (encoded.length() > MAX_CHARACTERS) {
            return new DecodedContext.Malformed(encoded.length() + " characters, at most " + MAX_CHARACTERS);
        }
        byte[] bytes;
        try {
            bytes = Base64Url.decode(encoded);
        } catch (IllegalArgumentException e) {
            return new DecodedContext.Malformed("not base64url");
        }
        int bodyLength = bytes.length - MAC_BYTES;
        if (bodyLength < 6) {
            return new DecodedContext.Malformed("only " + bytes.length + " bytes");
        }
        if (bytes[0] != VERSION) {
            return new DecodedContext.Malformed("version " + bytes[0] + ", known: " + VERSION);
        }
        return verify(key, bytes, bodyLength);
    }

    private DecodedContext verify(Key key, byte[] bytes, int bodyLength) {
        ByteSink expected = new ByteSink(16);
        writeKeyHash(key, expected);
        for (int i = 0; i < expected.size(); i++) {
            if (bytes[1 + i] != expected.toByteArray()[i]) {
                return new DecodedContext.OtherKey();
            }
        }
        for (Mac mac : macs) {
            if (macMatches(sign(mac, key, bytes, bodyLength), bytes, bodyLength)) {
                return read(bytes, bodyLength);
            }
        }
        return new DecodedContext.Forged();
    }

    private static DecodedContext read(byte[] bytes, int bodyLength) {
        try {
            ByteSource source = new ByteSource(bytes, 5, bodyLength);
            CausalContext context = ContextCodec.read(source);
            source.requireEnd();
            return new DecodedContext.Valid(context);
        } catch (MalformedRecordException e) {
            return new DecodedContext.Malformed(String.valueOf(e.getMessage()));
        }
    }

    /** Signs the whole key with length prefixes, not just its hash, followed by the body. */
    private static byte[] sign(Mac mac, Key key, byte[] body, int length) {
        // Each update passes through several layers, so there is only one.
        ByteSink input = new ByteSink(3 + key.fieldBytes() + length)
                .fixed8(key.bucketField().length)
                .array(key.bucketField())
                .fixed16(key.nameField().length)
                .array(key.nameField());
        return mac.doFinal(input.slice(body, 0, length).toByteArray());
    }

    private static boolean macMatches(byte[] mac, byte[] bytes, int offset) {
        int difference = 0;
        for (int i = 0; i < MAC_BYTES; i++) {
            difference |= mac[i] ^ bytes[offset + i];
        }
        return difference == 0;
    }

    private static void writeKeyHash(Key key, ByteSink sink) {
        for (int shift = 56; shift >= 32; shift -= 8) {
            sink.fixed8((int) (key.hash() >>> shift));
        }
    }

    /**
     * Reduces a context until it fits the length limit, which is safe because it then covers less. Isolated dots are
     * dropped before vector entries, lowest counters first.
     */
    static CausalContext shrinkToFit(CausalContext context) {
        CausalContext fitted = context;
        int excessBytes = encodedLength(fitted) - (MAX_BYTES - 5 - MAC_BYTES);
        while (excessBytes > 0) {
            int dropCount = Math.max(1, excessBytes / 18);
            fitted =
                    fitted.isolated().isEmpty() ? withFewerActors(fitted, dropCount) : withFewerDots(fitted, dropCount);
            excessBytes = encodedLength(fitted) - (MAX_BYTES - 5 - MAC_BYTES);
        }
        return fitted;
    }

    private static int encodedLength(CausalContext context) {
        ByteSink sink = new ByteSink(256);
        ContextCodec.write(context, sink);
        return sink.size();
    }

    private static CausalContext withFewerDots(CausalContext context, int dropCount) {
        Set<Dot> omitted = new HashSet<>();
        context.isolated().stream()
                .sorted(Comparator.comparingLong(Dot::counter).thenComparing(Comparator.naturalOrder()))
                .limit(dropCount)
                .forEach(omitted::add);
        return context.withoutIsolated(omitted::contains);
    }

    private static CausalContext withFewerActors(CausalContext context, int dropCount) {
        VersionVector vector = context.vector();
        List<Integer> byCounter = new ArrayList<>();
        for (int i = 0; i < vector.size(); i++) {
            byCounter.add(i);
        }
        byCounter.sort(Comparator.comparingLong(vector::counterAt));
        boolean[] removed = new boolean[vector.size()];
        for (int index : byCounter.subList(0, Math.min(dropCount, byCounter.size()))) {
            removed[index] = true;
        }
        return context.withVector(vector.without(removed));
    }
}
