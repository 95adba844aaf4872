package io.gramme.node.store.storage.engine;

import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage;
import io.gramme.ring.Key;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Random writes to a few keys. Records when each was sent and acknowledged, and verifies the disk after a crash. */
final class CrashWorkload {
    /** One write: value {@code null} for a removal; {@code ackedAt} is the disk's operation count at its ack, or -1. */
    private static final class SentWrite {
        final byte @Nullable [] value;
        final int sentAt;
        int ackedAt = -1;

        SentWrite(byte @Nullable [] value, int sentAt) {
            this.value = value;
            this.sentAt = sentAt;
        }
    }

    private final Map<Key, List<SentWrite>> sent = new TreeMap<>((a, b) -> Arrays.compare(a.name(), b.name()));
    private final Randomness randomness;
    private final int keyCount;
    private int nextValueNumber;

    CrashWorkload(Randomness randomness, int keyCount) {
        this.randomness = randomness;
        this.keyCount = keyCount;
    }

    /** Sends some writes, and randomly runs the loops in between. */
    void run(EngineFixture fixture, int writes) {
        for (int i = 0; i < writes; i++) {
            writeOne(fixture);
            fixture.loops.runSome(randomness.nextInt(12));
        }
    }

    private void writeOne(EngineFixture fixture) {
        Key key = EngineFixture.key("key" + randomness.nextInt(keyCount));
        boolean isRemoval = randomness.nextInt(8) == 0;
        int size = randomness.nextInt(40) == 0 ? 5_000 : 20 + randomness.nextInt(200);
        byte[] value = isRemoval ? null : value(nextValueNumber++, size);
        SentWrite write = new SentWrite(value, fixture.files.history().size());
        List<SentWrite> writesOfKey = sent.computeIfAbsent(key, k -> new ArrayList<>());
        writesOfKey.add(write);
        Storage.OnDurable ack = durability -> {
            if (durability.isDurable()) {
                write.ackedAt = fixture.files.history().size();
            }
        };
        if (value == null) {
            fixture.remove(KeySpace.LIVE, key, ack);
        } else {
            fixture.put(KeySpace.LIVE, key, value, ack);
        }
    }

    private static byte[] value(int number, int size) {
        byte[] prefix = ("value " + number + " ").getBytes(StandardCharsets.UTF_8);
        byte[] value = Arrays.copyOf(prefix, Math.max(size, prefix.length));
        Arrays.fill(value, prefix.length, value.length, (byte) number);
        return value;
    }

    /** Called when the process has died, so that no outstanding write can be acknowledged any more. */
    void forgetUnacknowledged() {
        sent.values().forEach(list -> list.forEach(write -> write.ackedAt = write.ackedAt < 0 ? -1 : 0));
    }

    /**
     * Compares a recovered disk with the writes that were acknowledged and sent before the disk's first {@code
     * operations} operations.
     *
     * @return a description of the violation, or {@code null}
     */
    @Nullable
    String verify(EngineFixture recovered, int operations) {
        for (Map.Entry<Key, List<SentWrite>> entry : sent.entrySet()) {
            Key key = entry.getKey();
            Storage.ReadOutcome outcome = recovered.storage(key).read(KeySpace.LIVE, key);
            if (outcome instanceof Storage.Unreadable unreadable) {
                return key + " is unreadable: " + unreadable.reason();
            }
            byte[] found = outcome instanceof Storage.Found foundOutcome
                    ? foundOutcome.entry().payload()
                    : null;
            String violation = findViolation(entry.getValue(), found, operations);
            if (violation != null) {
                return key + " " + violation;
            }
        }
        return null;
    }

    private static @Nullable String findViolation(List<SentWrite> writes, byte @Nullable [] found, int operations) {
        int lastAckedIndex = -1;
        boolean match = false;
        for (int i = 0; i < writes.size(); i++) {
            if (writes.get(i).ackedAt >= 0 && writes.get(i).ackedAt <= operations) {
                lastAckedIndex = i;
            }
        }
        if (lastAckedIndex < 0 && found == null) {
            return null;
        }
        for (int i = Math.max(0, lastAckedIndex); i < writes.size(); i++) {
            match |= writes.get(i).sentAt <= operations && Arrays.equals(writes.get(i).value, found);
        }
        return match
                ? null
                : "holds " + text(found) + ", acknowledged was "
                        + (lastAckedIndex < 0 ? "nothing" : text(writes.get(lastAckedIndex).value));
    }

    private static String text(byte @Nullable [] value) {
        return value == null
                ? "nothing"
                : new String(value, 0, Math.min(14, value.length), StandardCharsets.UTF_8).trim();
    }

    /** Returns the disk's value of every key that was ever written. */
    Map<String, String> contents(EngineFixture fixture) {
        Map<String, String> contents = new TreeMap<>();
        for (Key key : sent.keySet()) {
            Storage.ReadOutcome outcome = fixture.storage(key).read(KeySpace.LIVE, key);
            contents.put(
                    key.toString(),
                    outcome instanceof Storage.Found foundOutcome
                            ? text(foundOutcome.entry().payload())
                            : outcome.toString());
        }
        return contents;
    }
}
