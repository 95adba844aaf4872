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
    private static final Duration REMEMBERED = Duration.ofDays(1);
    /** The last access time is written once it has advanced by more than the timeout divided by this. */
    private static final int PARTS = 30;

    /** The dependencies that the repository provides to its sessions. */
    record SessionDependencies(Codec<Object> codec, Clock clock, RandomGenerator random) {}

    /** A pending change to an attribute; a {@code null} value means removal. */
    private record Change(long stamp, @Nullable Object value) {}

    private final SessionDependencies surroundings;
    private final Map<String, Change> changes = new TreeMap<>();
    private final Map<String, Object> decoded = new HashMap<>();
    private SessionId id;
    private StoredSession stored;
    private Context context;
    private boolean isNew;
    private Entry secret;
    private Entry timeout;
    private long accessed;
    private long stamp;

    private GrammeSession(
            SessionDependencies surroundings, SessionId id, StoredSession stored, Context context, boolean isNew) {
        this.surroundings = surroundings;
        this.id = id;
        this.stored = stored;
        this.context = context;
        this.isNew = isNew;
        this.secret = stored.secret();
        this.timeout = stored.timeout();
        this.accessed = stored.accessed();
        this.stamp = stored.stamp();
    }

    /** Creates a session that is not stored yet. */
    static GrammeSession create(SessionDependencies surroundings, Duration timeout) {
        SessionId id = SessionId.create(surroundings.random);
        long now = surroundings.clock.millis();
        StoredSession empty = new StoredSession(
                now,
                now,
                false,
                new Entry(now, id.hash()),
                new Entry(now, StoredSession.seconds(timeout.toSeconds())),
                Map.of());
        return new GrammeSession(surroundings, id, empty, Context.none(), true);
    }

    /** Wraps a stored session. */
    static GrammeSession of(SessionDependencies surroundings, SessionId id, StoredSession stored, Context context) {
        return new GrammeSession(surroundings, id, stored, context, false);
    }

    String key() {
        return id.key();
    }

    Context context() {
        return context;
    }

    /** Whether the session needs to be written. A new access time alone triggers a write only occasionally. */
    boolean isChanged() {
        long seconds = stored.timeoutSeconds();
        long overdue = (seconds < 0 ? Duration.ofHours(1).toSeconds() : seconds) * 1000 / PARTS;
        return isNew
                || !changes.isEmpty()
                || secret.stamp() > stored.secret().stamp()
                || timeout.stamp() > stored.timeout().stamp()
                || accessed - stored.accessed() > overdue;
    }

    /** Returns the stored state with this request's changes applied. */
    StoredSession changed() {
        long forgotten = surroundings.clock.millis() - REMEMBERED.toMillis();
        Map<String, Entry> attributes = new TreeMap<>(stored.attributes());
        attributes.values().removeIf(entry -> entry.value() == null && entry.stamp() < forgotten);
        changes.forEach((name, change) -> {
            byte[] value = change.value == null ? null : surroundings.codec.encode(change.value);
            attributes.merge(name, new Entry(change.stamp, value), Entry::later);
        });
        return new StoredSession(
                stored.created(), Math.max(accessed, stored.accessed()), false, secret, timeout, attributes);
    }

    /** Records a successful write. Attribute objects that the request holds keep their identity. */
    void onWritten(StoredSession now, Context covering) {
        see(now, covering);
        isNew = false;
        changes.forEach((name, change) -> {
            if (change.value == null) {
                decoded.remove(name);
            } else {
                decoded.put(name, change.value);
            }
        });
        changes.clear();
    }

    /** Rebases this request's changes on the state that concurrent requests have written. */
    void onRead(StoredSession now, Context covering) {
        see(now, covering);
        decoded.clear();
    }

    private void see(StoredSession now, Context covering) {
        stored = now;
        context = covering;
        secret = Entry.later(secret, now.secret());
        timeout = Entry.later(timeout, now.timeout());
        stamp = Math.max(stamp, now.stamp());
    }

    /** Returns a timestamp later than any that this request has seen, regardless of clock skew. */
    private long next() {
        stamp = Math.max(stamp + 1, surroundings.clock.millis());
        return stamp;
    }

    @Override
    public String getId() {
        return id.toString();
    }

    @Override
    public String changeSessionId() {
        id = id.changed(surroundings.random);
        secret = new Entry(next(), id.hash());
        return getId();
    }

    @Override
    public void setMaxInactiveInterval(Duration interval) {
        timeout = new Entry(next(), StoredSession.seconds(interval.toSeconds()));
    }

    @Override
    public Duration getMaxInactiveInterval() {
        return Duration.ofSeconds(StoredSession.seconds(timeout));
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    public <T> @Nullable T getAttribute(String name) {
        Change change = changes.get(name);
        return (T) (change != null ? change.value : decoded.computeIfAbsent(name, this::decode));
    }

    /** Decodes an attribute. One that can no longer be decoded is logged and treated as absent. */
    private @Nullable Object decode(String name) {
        Entry entry = stored.attributes().get(name);
        byte[] value = entry == null ? null : entry.value();
        if (value == null) {
            return null;
        }
        try {
            return surroundings.codec.decode(value, surroundings.codec.contentType());
        } catch (RuntimeException unreadable) {
            LOG.warn(
                    "cannot decode the session attribute {}; treating it as absent: {}", name, unreadable.getMessage());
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
        changes.put(name, new Change(next(), value));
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
        accessed = time.toEpochMilli();
    }

    @Override
    public Instant getLastAccessedTime() {
        return Instant.ofEpochMilli(accessed);
    }

    @Override
    public boolean isExpired() {
        return StoredSession.isExpired(timeout, accessed, surroundings.clock.millis());
    }
}
