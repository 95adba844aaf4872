package io.gramme.spring.session;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The stored state of a session. {@link #merge} combines concurrent writes regardless of their order: the latest change
 * to each attribute wins, including removals, and an ended session stays ended. Immutable.
 *
 * @param created the creation time in epoch milliseconds
 * @param accessed the last recorded access time in epoch milliseconds
 * @param over whether the session was logged out; later writes have no effect
 * @param secret the hash of the second half of the session id, which changes with the id
 * @param timeout the idle timeout in seconds, as eight bytes; negative for none
 * @param attributes the attributes by name, including tombstones of recently removed ones
 */
record StoredSession(
        long created, long accessed, boolean over, Entry secret, Entry timeout, Map<String, Entry> attributes) {

    static byte[] seconds(long seconds) {
        return ByteBuffer.allocate(Long.BYTES).putLong(seconds).array();
    }

    static long seconds(Entry timeout) {
        byte[] value = timeout.value();
        return value == null ? -1 : ByteBuffer.wrap(value).getLong();
    }

    /** @param siblings at least one */
    static StoredSession merge(List<StoredSession> siblings) {
        return siblings.stream().reduce(StoredSession::with).orElseThrow();
    }

    private StoredSession with(StoredSession other) {
        Map<String, Entry> merged = new TreeMap<>(attributes);
        other.attributes.forEach((name, entry) -> merged.merge(name, entry, Entry::later));
        return new StoredSession(
                Math.min(created, other.created),
                Math.max(accessed, other.accessed),
                over || other.over,
                Entry.later(secret, other.secret),
                Entry.later(timeout, other.timeout),
                merged);
    }

    /** Returns an ended copy without attributes. */
    StoredSession ended() {
        return new StoredSession(created, accessed, true, secret, timeout, Map.of());
    }

    long timeoutSeconds() {
        return seconds(timeout);
    }

    /** Whether the session has ended or expired. */
    boolean isOver(long now) {
        return over || isExpired(timeout, accessed, now);
    }

    static boolean isExpired(Entry timeout, long accessed, long now) {
        long seconds = seconds(timeout);
        return seconds >= 0 && now - accessed >= seconds * 1000;
    }

    /** Returns the latest timestamp of any entry. */
    long stamp() {
        long latest = Math.max(secret.stamp(), timeout.stamp());
        for (Entry entry : attributes.values()) {
            latest = Math.max(latest, entry.stamp());
        }
        return latest;
    }
}
