package io.gramme.chaos.system.workload;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Tracks each key's last acknowledged write and its context. A key has at most one write in flight, which carries that
 * context. A read must therefore return the last acknowledged value or a successor. Thread-safe.
 */
public final class KnownWrites {
    private final String bucket;
    private final int keys;
    private final int valueBytes;
    private final AtomicIntegerArray busy;
    private final AtomicIntegerArray attempted;
    private final AtomicReferenceArray<Acknowledged> acknowledged;

    /** An acknowledged write. A key's first write is number 1. */
    public record Acknowledged(int number, String context) {}

    public KnownWrites(String bucket, int keys, int valueBytes) {
        this.bucket = bucket;
        this.keys = keys;
        this.valueBytes = valueBytes;
        this.busy = new AtomicIntegerArray(keys);
        this.attempted = new AtomicIntegerArray(keys);
        this.acknowledged = new AtomicReferenceArray<>(keys);
    }

    public String bucket() {
        return bucket;
    }

    public int keys() {
        return keys;
    }

    public static String name(int key) {
        return "key-" + key;
    }

    /** The inverse of {@link #name}. */
    public static int key(String name) {
        return Integer.parseInt(name.substring(name.indexOf('-') + 1));
    }

    public String path(int key) {
        return "/v1/kv/" + bucket + "/" + name(key);
    }

    /** Reserves the given key or a following one for a write. Returns -1 if too many keys are busy. */
    public int begin(int preferred) {
        for (int i = 0; i < 1_000; i++) {
            int key = (preferred + i) % keys;
            if (busy.compareAndSet(key, 0, 1)) {
                return key;
            }
        }
        return -1;
    }

    /** Allocates the number of the key's next write. */
    public int next(int key) {
        return attempted.incrementAndGet(key);
    }

    /** Returns the value for a write: the key and the write number, followed by pseudorandom padding. */
    public byte[] value(int key, int number) {
        byte[] value = new byte[valueBytes];
        long noise = 0x9E3779B97F4A7C15L * (key * 1_000_003L + number);
        for (int i = 0; i < valueBytes; i++) {
            noise ^= noise << 13;
            noise ^= noise >>> 7;
            noise ^= noise << 17;
            value[i] = (byte) ('a' + (noise & 15));
        }
        byte[] head = (name(key) + " " + number + " ").getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(head, 0, value, 0, Math.min(head.length, valueBytes));
        return value;
    }

    public @Nullable Acknowledged last(int key) {
        return acknowledged.get(key);
    }

    public void acknowledged(int key, int number, String context) {
        acknowledged.set(key, new Acknowledged(number, context));
        busy.set(key, 0);
    }

    /** Releases a key after a write with an unknown outcome, which may have been applied or may still be. */
    public void unknown(int key) {
        busy.set(key, 0);
    }

    public int acknowledgedKeys() {
        int count = 0;
        for (int i = 0; i < keys; i++) {
            count += acknowledged.get(i) == null ? 0 : 1;
        }
        return count;
    }

    /**
     * Validates the result of a read. Returns a description of the violation, or {@code null}.
     *
     * @param before the result of {@link #last} when the read was sent; that write or a later one must be present
     */
    @Nullable
    String wrong(int key, @Nullable Acknowledged before, List<byte[]> values) {
        if (before == null) {
            return null;
        }
        List<Integer> found = new ArrayList<>();
        for (byte[] value : values) {
            int number = number(key, value);
            if (number < 0 || !java.util.Arrays.equals(value, value(key, number))) {
                return name(key) + " has a value that no client wrote";
            }
            found.add(number);
        }
        boolean present = found.stream().anyMatch(number -> number >= before.number);
        return present
                ? null
                : name(key) + ": write " + before.number + " was acknowledged, but the read returned " + found;
    }

    /** Returns the write number in a value, or -1 if the value is not a write of this key. */
    public static int number(int key, byte[] value) {
        String head = new String(value, 0, Math.min(40, value.length), StandardCharsets.US_ASCII);
        String[] fields = head.split(" ", 3);
        return fields.length == 3 && fields[0].equals(name(key)) && fields[1].matches("[0-9]{1,9}")
                ? Integer.parseInt(fields[1])
                : -1;
    }
}
