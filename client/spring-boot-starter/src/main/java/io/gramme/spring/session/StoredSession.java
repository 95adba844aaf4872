package io.gramme.spring.session;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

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
 * @param longestSeconds the longest timeout that the session has had or that a request has announced; determines the
 *     TTL
 * @param receipt the session's entry in the principal index, or {@code null} if none is known
 */
record StoredSession(
        long created,
        long accessed,
        boolean over,
        LwwEntry secret,
        LwwEntry timeout,
        Map<String, LwwEntry> attributes,
        long longestSeconds,
        @Nullable PrincipalIndexEntry receipt) {

    StoredSession {
        longestSeconds = Math.max(longestSeconds, idleLimitSeconds(timeout));
    }

    /** Returns a timeout in seconds, or {@link Long#MAX_VALUE} for none. */
    static long idleLimitSeconds(LwwEntry timeout) {
        long seconds = decodeSeconds(timeout);
        return seconds < 0 ? Long.MAX_VALUE : seconds;
    }

    /** Encodes a timeout, rounded up to seconds. As in the Servlet API, zero or less means none. */
    static byte[] encodeSeconds(Duration timeout) {
        if (timeout.isZero() || timeout.isNegative()) {
            return encodeSeconds(-1);
        }
        long wholeSeconds = timeout.toSeconds();
        return encodeSeconds(
                timeout.toNanosPart() > 0 && wholeSeconds < Long.MAX_VALUE ? wholeSeconds + 1 : wholeSeconds);
    }

    static byte[] encodeSeconds(long seconds) {
        return ByteBuffer.allocate(Long.BYTES).putLong(seconds).array();
    }

    static long decodeSeconds(LwwEntry timeout) {
        byte[] value = timeout.value();
        return value == null ? -1 : ByteBuffer.wrap(value).getLong();
    }

    /** @param siblings at least one */
    static StoredSession merge(List<StoredSession> siblings) {
        return siblings.stream().reduce(StoredSession::with).orElseThrow();
    }

    private StoredSession with(StoredSession other) {
        Map<String, LwwEntry> merged = new TreeMap<>(attributes);
        other.attributes.forEach((name, entry) -> merged.merge(name, entry, LwwEntry::later));
        return new StoredSession(
                Math.min(created, other.created),
                Math.max(accessed, other.accessed),
                over || other.over,
                LwwEntry.later(secret, other.secret),
                LwwEntry.later(timeout, other.timeout),
                merged,
                Math.max(longestSeconds, other.longestSeconds),
                PrincipalIndexEntry.later(receipt, other.receipt));
    }

    /** Returns an ended copy without attributes. */
    StoredSession ended() {
        return new StoredSession(created, accessed, true, secret, timeout, Map.of(), longestSeconds, null);
    }

    /** Returns a copy that announces a longer timeout without putting it into effect. */
    StoredSession withAnnouncedTimeout(long seconds) {
        return new StoredSession(
                created, accessed, over, secret, timeout, attributes, Math.max(longestSeconds, seconds), receipt);
    }

    StoredSession withReceipt(PrincipalIndexEntry newReceipt) {
        return new StoredSession(created, accessed, over, secret, timeout, attributes, longestSeconds, newReceipt);
    }

    long timeoutSeconds() {
        return decodeSeconds(timeout);
    }

    /** Whether the session has ended or expired. */
    boolean isEndedOrExpired(long now) {
        return over || isExpired(timeout, accessed, now);
    }

    static boolean isExpired(LwwEntry timeout, long accessed, long now) {
        return Math.floorDiv(now - accessed, 1000) >= idleLimitSeconds(timeout);
    }

    /** Returns the latest timestamp of any entry. */
    long latestTimestamp() {
        long latest = Math.max(secret.stamp(), timeout.stamp());
        for (LwwEntry entry : attributes.values()) {
            latest = Math.max(latest, entry.stamp());
        }
        return latest;
    }
}
