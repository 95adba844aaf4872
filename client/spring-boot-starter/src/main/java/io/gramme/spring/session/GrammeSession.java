package io.gramme.spring.session;

import io.gramme.client.Codec;
import io.gramme.client.Context;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.session.Session;

/**
 * One request's view of a session: the state that it read, plus its own changes. An attribute is stored only when it is
 * set, so set it again after modifying the object. Not thread-safe; Spring Session uses one instance per request.
 */
public final class GrammeSession implements Session {
    private static final Logger LOG = LoggerFactory.getLogger(GrammeSession.class);
    /** How long attribute tombstones are kept; must outlast any request that has not seen the removal. */
    private static final Duration TOMBSTONE_RETENTION = Duration.ofDays(1);
    /** The last access time is written once it has advanced by more than the timeout divided by this. */
    private static final int ACCESS_WRITE_DIVISOR = 30;
    /** How long a read serves as evidence that the session has not ended. */
    private static final long MAX_READ_AGE_MILLIS = Duration.ofMinutes(1).toMillis();

    /** The dependencies that the repository provides to its sessions. */
    record SessionDependencies(Codec<Object> codec, Clock clock, RandomGenerator random) {}

    /** A pending change to an attribute; a {@code null} value means removal. */
    private record Change(long stamp, @Nullable Object value) {}

    private final SessionDependencies dependencies;
    private final Map<String, Change> changes = new TreeMap<>();
    private final Map<String, Object> decoded = new HashMap<>();
    /** The session id, or the handle with which the session was opened. */
    private String id;

    private StoredSession stored;
    private Context context;
    private boolean isNew;
    private LwwEntry secret;
    private LwwEntry timeout;
    private long accessedMillis;
    private long lastTimestamp;
    /** The time at which the latest read that found the session valid was started. */
    private long validAtMillis;
    /** The longest timeout that a read, or the first write, has shown to be stored. */
    private long announcedSeconds;

    private GrammeSession(
            SessionDependencies dependencies, String id, StoredSession stored, Context context, boolean isNew) {
        this.dependencies = dependencies;
        this.id = id;
        this.stored = stored;
        this.context = context;
        this.isNew = isNew;
        this.secret = stored.secret();
        this.timeout = stored.timeout();
        this.accessedMillis = stored.accessed();
        this.lastTimestamp = stored.latestTimestamp();
        this.announcedSeconds = stored.longestSeconds();
    }

    /** Creates a session that is not stored yet. */
    static GrammeSession create(SessionDependencies dependencies, Duration timeout) {
        SessionId id = SessionId.create(dependencies.random);
        long now = dependencies.clock.millis();
        StoredSession empty = new StoredSession(
                now,
                now,
                false,
                new LwwEntry(now, id.hash()),
                new LwwEntry(now, StoredSession.encodeSeconds(timeout)),
                Map.of(),
                0,
                null);
        return new GrammeSession(dependencies, id.toString(), empty, Context.none(), true);
    }

    /** Wraps a valid stored session, from a read that was started at {@code readAtMillis}. */
    static GrammeSession of(
            SessionDependencies dependencies, String id, StoredSession stored, Context context, long readAtMillis) {
        GrammeSession session = new GrammeSession(dependencies, id, stored, context, false);
        session.validAtMillis = readAtMillis;
        return session;
    }

    String key() {
        return SessionId.keyOf(id).orElseThrow();
    }

    /** Returns the state that was last read or written. */
    StoredSession stored() {
        return stored;
    }

    Context context() {
        return context;
    }

    /** Whether the session needs to be written. A new access time alone triggers a write only occasionally. */
    boolean needsWrite() {
        long seconds = stored.timeoutSeconds();
        long intervalMillis = (seconds < 0 ? Duration.ofHours(1).toSeconds() : Math.min(seconds, Integer.MAX_VALUE))
                * 1000
                / ACCESS_WRITE_DIVISOR;
        return isNew || isModified() || accessedMillis - stored.accessed() > intervalMillis;
    }

    /** Whether this request has changed more than the access time. */
    boolean isModified() {
        return !changes.isEmpty()
                || secret.stamp() > stored.secret().stamp()
                || timeout.stamp() > stored.timeout().stamp();
    }

    boolean isNew() {
        return isNew;
    }

    /** Whether the session must be read again before it is written, because the last read is too old. */
    boolean isStale() {
        return !isNew && dependencies.clock.millis() - validAtMillis > MAX_READ_AGE_MILLIS;
    }

    /** Whether a logout since the last valid read would still be stored, and thus visible to a read. */
    boolean wouldSeeLogout(long now) {
        return Math.floorDiv(now - validAtMillis, 1000) < announcedSeconds;
    }

    /** Returns the write that must precede a timeout longer than any before, or {@code null} if none is needed. */
    @Nullable
    StoredSession timeoutAnnouncement() {
        long limitSeconds = StoredSession.idleLimitSeconds(timeout);
        return isNew || limitSeconds <= announcedSeconds ? null : stored.withAnnouncedTimeout(limitSeconds);
    }

    /** Returns the stored state with this request's changes applied. */
    StoredSession changed() {
        long cutoffMillis = dependencies.clock.millis() - TOMBSTONE_RETENTION.toMillis();
        Map<String, LwwEntry> attributes = new TreeMap<>(stored.attributes());
        attributes.values().removeIf(entry -> entry.value() == null && entry.stamp() < cutoffMillis);
        changes.forEach((name, change) -> {
            byte[] value = change.value == null ? null : dependencies.codec.encode(change.value);
            attributes.merge(name, new LwwEntry(change.stamp, value), LwwEntry::later);
        });
        // An access counts only if the session was known to be valid at about that time.
        long accessMillis = isNew ? accessedMillis : Math.min(accessedMillis, validAtMillis + MAX_READ_AGE_MILLIS);
        return new StoredSession(
                stored.created(),
                Math.max(accessMillis, stored.accessed()),
                false,
                secret,
                timeout,
                attributes,
                stored.longestSeconds(),
                stored.receipt());
    }

    /** Records a successful write. Attribute objects that the request holds keep their identity. */
    void onWritten(StoredSession current, Context newContext) {
        rebaseOn(current, newContext);
        if (isNew) {
            validAtMillis = current.accessed();
            announcedSeconds = current.longestSeconds();
            isNew = false;
        }
        changes.forEach((name, change) -> {
            if (change.value == null) {
                decoded.remove(name);
            } else {
                decoded.put(name, change.value);
            }
        });
        changes.clear();
    }

    /**
     * Rebases this request's changes on the state that concurrent requests have written.
     *
     * @param current a session that has not ended, from a read that was started at {@code readAtMillis}
     */
    void onRead(StoredSession current, Context newContext, long readAtMillis) {
        decoded.keySet()
                .removeIf(name -> !LwwEntry.areEqual(
                        stored.attributes().get(name), current.attributes().get(name)));
        if (!current.isEndedOrExpired(dependencies.clock.millis())) {
            validAtMillis = readAtMillis;
        }
        announcedSeconds = Math.max(announcedSeconds, current.longestSeconds());
        rebaseOn(current, newContext);
    }

    private void rebaseOn(StoredSession current, Context newContext) {
        stored = current;
        context = newContext;
        secret = LwwEntry.later(secret, current.secret());
        timeout = LwwEntry.later(timeout, current.timeout());
        lastTimestamp = Math.max(lastTimestamp, current.latestTimestamp());
    }

    /** Returns a timestamp later than any that this request has seen, regardless of clock skew. */
    private long nextTimestamp() {
        lastTimestamp = Math.max(lastTimestamp + 1, dependencies.clock.millis());
        return lastTimestamp;
    }

    @Override
    public String getId() {
        return id;
    }

    @Override
    public String changeSessionId() {
        SessionId renewed = SessionId.renewed(key(), dependencies.random);
        id = renewed.toString();
        secret = new LwwEntry(nextTimestamp(), renewed.hash());
        return id;
    }

    /** Sets the idle timeout. As in the Servlet API, zero or a negative value means no timeout. */
    @Override
    public void setMaxInactiveInterval(Duration interval) {
        timeout = new LwwEntry(nextTimestamp(), StoredSession.encodeSeconds(interval));
    }

    @Override
    public Duration getMaxInactiveInterval() {
        return Duration.ofSeconds(StoredSession.decodeSeconds(timeout));
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> @Nullable T getAttribute(String name) {
        Change change = changes.get(name);
        return (T) (change != null ? change.value : decoded.computeIfAbsent(name, this::decode));
    }

    /** Decodes an attribute. One that can no longer be decoded is logged and treated as absent. */
    private @Nullable Object decode(String name) {
        LwwEntry entry = stored.attributes().get(name);
        byte[] value = entry == null ? null : entry.value();
        if (value == null) {
            return null;
        }
        try {
            return dependencies.codec.decode(value, dependencies.codec.contentType());
        } catch (RuntimeException e) {
            LOG.warn("cannot decode the session attribute {}; treating it as absent: {}", name, e.getMessage());
            return null;
        }
    }

    @Override
    public Set<String> getAttributeNames() {
        Set<String> names = new HashSet<>();
        stored.attributes().forEach((name, entry) -> {
            if (entry.value() != null) {
                names.add(name);
            }
        });
        changes.forEach((name, change) -> {
            if (change.value == null) {
                names.remove(name);
            } else {
                names.add(name);
            }
        });
        return names;
    }

    @Override
    public void setAttribute(String name, @Nullable Object value) {
        changes.put(name, new Change(nextTimestamp(), value));
    }

    @Override
    public void removeAttribute(String name) {
        setAttribute(name, null);
    }

    @Override
    public Instant getCreationTime() {
        return Instant.ofEpochMilli(stored.created());
    }

    @Override
    public void setLastAccessedTime(Instant time) {
        accessedMillis = time.toEpochMilli();
    }

    @Override
    public Instant getLastAccessedTime() {
        return Instant.ofEpochMilli(accessedMillis);
    }

    @Override
    public boolean isExpired() {
        return StoredSession.isExpired(timeout, accessedMillis, dependencies.clock.millis());
    }
}
