package io.gramme.chaos.system.workload;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * What the clients know of each key: the write that was acknowledged last, with its context. A key has at most one write under way, made with the context of the last one: so the value that was
 * acknowledged last has to be there, or one that replaced it knowingly. Thread-safe.
 */
public final class KnownWrites {
    private final String bucket;
    private final int keys;
    private final int valueBytes;
    private final AtomicIntegerArray busy;
    private final AtomicIntegerArray attempted;
    private final AtomicReferenceArray<Acknowledged> acknowledged;

    /** A write that was acknowledged, the first of its key is number 1. */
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

    /** Takes a key for a write, that one or one of the next; -1 when many are busy. */
    public int begin(int wanted) {
        for (int i = 0; i < 1_000; i++) {
            int key = (wanted + i) % keys;
            if (busy.compareAndSet(key, 0, 1)) {
                return key;
            }
        }
        return -1;
    }

    /** The number of the write that is to be sent now. */
    public int next(int key) {
        return attempted.incrementAndGet(key);
    }

    /** The value of a key's write: says which one it is, and cannot be compressed. */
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

    /** Its write was given up: it may have been applied, or may yet be. */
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
     * What is wrong with values that were read, or {@code null}.
     *
     * @param before {@link #last} when the read was sent: that write has to be there, or a later one, which had its context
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
                return name(key) + " has a value that nobody wrote";
            }
            found.add(number);
        }
        boolean there = found.stream().anyMatch(number -> number >= before.number);
        return there ? null : name(key) + ": write " + before.number + " was acknowledged, there is " + found;
    }

    /** Which write of a key a value is; -1 when it is none. */
    public static int number(int key, byte[] value) {
        String head = new String(value, 0, Math.min(40, value.length), StandardCharsets.US_ASCII);
        String[] words = head.split(" ", 3);
        return words.length == 3 && words[0].equals(name(key)) && words[1].matches("[0-9]{1,9}")
                ? Integer.parseInt(words[1])
                : -1;
    }
}
