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
public final class WriteTracker {
    private final String bucket;
    private final int keyCount;
    private final int valueBytes;
    private final AtomicIntegerArray inFlight;
    private final AtomicIntegerArray lastAttempted;
    private final AtomicReferenceArray<Acknowledged> acknowledged;

    /** An acknowledged write. A key's first write is number 1. */
    public record Acknowledged(int number, String context) {}

    public WriteTracker(String bucket, int keyCount, int valueBytes) {
        this.bucket = bucket;
        this.keyCount = keyCount;
        this.valueBytes = valueBytes;
        this.inFlight = new AtomicIntegerArray(keyCount);
        this.lastAttempted = new AtomicIntegerArray(keyCount);
        this.acknowledged = new AtomicReferenceArray<>(keyCount);
    }

    public String bucket() {
        return bucket;
    }

    public int keyCount() {
        return keyCount;
    }

    public static String keyName(int key) {
        return "key-" + key;
    }

    /** The inverse of {@link #keyName}. */
    public static int keyIndex(String name) {
        return Integer.parseInt(name.substring(name.indexOf('-') + 1));
    }

    public String path(int key) {
        return "/v1/kv/" + bucket + "/" + keyName(key);
    }

    /** Reserves the given key or a following one for a write. Returns -1 if too many keys are busy. */
    public int reserve(int preferred) {
        for (int i = 0; i < 1_000; i++) {
            int key = (preferred + i) % keyCount;
            if (inFlight.compareAndSet(key, 0, 1)) {
                return key;
            }
        }
        return -1;
    }

    /** Allocates the number of the key's next write. */
    public int nextWriteNumber(int key) {
        return lastAttempted.incrementAndGet(key);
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
        byte[] prefix = (keyName(key) + " " + number + " ").getBytes(StandardCharsets.US_ASCII);
        System.arraycopy(prefix, 0, value, 0, Math.min(prefix.length, valueBytes));
        return value;
    }

    public @Nullable Acknowledged lastAcknowledged(int key) {
        return acknowledged.get(key);
    }

    public void onAcknowledged(int key, int number, String context) {
        acknowledged.set(key, new Acknowledged(number, context));
        inFlight.set(key, 0);
    }

    /** Releases a key after a write with an unknown outcome, which may have been applied or may still be. */
    public void onUnknownOutcome(int key) {
        inFlight.set(key, 0);
    }

    public int acknowledgedKeyCount() {
        int count = 0;
        for (int i = 0; i < keyCount; i++) {
            count += acknowledged.get(i) == null ? 0 : 1;
        }
        return count;
    }

    /**
     * Validates the result of a read. Returns a description of the violation, or {@code null}.
     *
     * @param lastBeforeRead the result of {@link #lastAcknowledged} when the read was sent; that write or a later one
     *     must be present
     */
    @Nullable
    String findViolation(int key, @Nullable Acknowledged lastBeforeRead, List<byte[]> values) {
        if (lastBeforeRead == null) {
            return null;
        }
        List<Integer> writeNumbers = new ArrayList<>();
        for (byte[] value : values) {
            int number = parseWriteNumber(key, value);
            if (number < 0 || !java.util.Arrays.equals(value, value(key, number))) {
                return keyName(key) + " has a value that no client wrote";
            }
            writeNumbers.add(number);
        }
        boolean present = writeNumbers.stream().anyMatch(number -> number >= lastBeforeRead.number);
        return present
                ? null
                : keyName(key) + ": write " + lastBeforeRead.number + " was acknowledged, but the read returned "
                        + writeNumbers;
    }

    /** Returns the write number in a value, or -1 if the value is not a write of this key. */
    public static int parseWriteNumber(int key, byte[] value) {
        String prefix = new String(value, 0, Math.min(40, value.length), StandardCharsets.US_ASCII);
        String[] fields = prefix.split(" ", 3);
        return fields.length == 3 && fields[0].equals(keyName(key)) && fields[1].matches("[0-9]{1,9}")
                ? Integer.parseInt(fields[1])
                : -1;
    }
}
