package io.gramme.node.cluster.transport;

import io.gramme.ring.ClusterId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's shared secret and the keys derived from it. The root key is an HMAC-SHA256 of the secret. Each derived
 * key is an HMAC-SHA256, under the root key, of a label and, if all users of the key know it, the cluster id. During a
 * rotation, two secrets are valid: the current one signs, and both verify.
 *
 * <p>Without a secret, all keys derive from the cluster id, or from a constant before bootstrap. That separates
 * clusters but provides no security. Immutable and thread-safe.
 */
public final class ClusterSecret {
    private static final String ALGORITHM = "HmacSHA256";
    private static final byte[] SECRET_ROOT = ascii("gramme.1.secret");
    private static final byte[] NO_SECRET_ROOT = ascii("gramme.1.open");
    private static final byte[] NO_CLUSTER = new byte[16];

    private final List<byte[]> roots;

    private ClusterSecret(List<byte[]> roots) {
        this.roots = roots;
    }

    /** No secret. Only for loopback addresses. */
    public static ClusterSecret none() {
        return new ClusterSecret(List.of());
    }

    /**
     * @param current the signing secret; not blank
     * @param other a second accepted secret (the previous or the next one), or {@code null}
     */
    public static ClusterSecret of(String current, @Nullable String other) {
        List<byte[]> roots = new ArrayList<>();
        roots.add(deriveRoot(current));
        if (other != null) {
            roots.add(deriveRoot(other));
        }
        return new ClusterSecret(List.copyOf(roots));
    }

    private static byte[] deriveRoot(String secret) {
        if (secret.isBlank()) {
            throw new IllegalArgumentException("the cluster's secret is blank");
        }
        return hmac(SECRET_ROOT, secret.getBytes(StandardCharsets.UTF_8));
    }

    /** Whether a secret is set. Without one, {@code doctor} warns and only loopback addresses are allowed. */
    public boolean isSet() {
        return !roots.isEmpty();
    }

    /** The 32-byte keys that prove knowledge of the secret in handshakes, signing key first. */
    public List<byte[]> helloKeys(@Nullable ClusterId cluster) {
        return deriveKeys("hello", cluster, false);
    }

    /** The 32-byte keys that sign gossip packets, signing key first. */
    public List<byte[]> packetKeys(@Nullable ClusterId cluster) {
        return deriveKeys("packet", cluster, false);
    }

    /** The 32-byte keys that encrypt datagrams, current key first. Only useful if a secret is set. */
    public List<byte[]> datagramKeys() {
        return deriveKeys("datagram", null, false);
    }

    /** The 32-byte keys that authenticate causal contexts, signing key first. */
    public List<byte[]> contextKeys(ClusterId cluster) {
        return deriveKeys("context", cluster, true);
    }

    /**
     * The 32-byte key for Merkle trees and version hashes. It is derived once at bootstrap and stored with the ring, so
     * it survives secret rotations.
     */
    public byte[] treeKey(ClusterId cluster) {
        return deriveKeys("tree", cluster, true).get(0);
    }

    private List<byte[]> deriveKeys(String label, @Nullable ClusterId cluster, boolean bindToCluster) {
        byte[] id = bytes(cluster);
        if (roots.isEmpty()) {
            return List.of(hmac(hmac(NO_SECRET_ROOT, id), ascii(label)));
        }
        List<byte[]> keys = new ArrayList<>(roots.size());
        for (byte[] root : roots) {
            keys.add(bindToCluster ? hmac(root, ascii(label), id) : hmac(root, ascii(label)));
        }
        return keys;
    }

    private static byte[] bytes(@Nullable ClusterId cluster) {
        return cluster == null
                ? NO_CLUSTER
                : ByteBuffer.allocate(16)
                        .putLong(cluster.high())
                        .putLong(cluster.low())
                        .array();
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** Returns the 32-byte HMAC-SHA256 of the concatenated parts. */
    public static byte[] hmac(byte[] key, byte[]... parts) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key, ALGORITHM));
            for (byte[] part : parts) {
                mac.update(part);
            }
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("HmacSHA256 is not available", e);
        }
    }

    @Override
    public String toString() {
        return "ClusterSecret[" + roots.size() + "]";
    }
}
