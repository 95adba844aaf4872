package io.gramme.spring.session;

import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.springframework.session.SessionRepository;

/**
 * Stores HTTP sessions in a bucket, one key per session. Thread-safe.
 *
 * <p>The semantics resemble a servlet container's in-memory sessions: concurrent requests of a session eventually see
 * each other's attributes, the latest change to each attribute wins, and a logout ends the session for all of them.
 *
 * <p>A request reads the session once and writes it only if it has changed. The write carries the context of the read,
 * so concurrent writes become siblings, which the next reader merges. Expired sessions are removed by their TTL.
 */
public final class GrammeSessionRepository implements SessionRepository<GrammeSession> {
    /** Added to the TTL, so that no sibling expires while a later sibling is still valid. */
    private static final Duration GRACE = Duration.ofMinutes(10);
    /** The longest TTL to use, given the store's limit. A session with a longer timeout has no TTL. */
    private static final long LONGEST_SECONDS = Duration.ofDays(19 * 365).toSeconds();

    private static final int TRIES = 5;

    private final SessionStore store;
    private final GrammeSession.SessionDependencies surroundings;
    private volatile Duration timeout = Duration.ofMinutes(30);

    /**
     * Creates a repository. Applications that use the same bucket share their sessions.
     *
     * @param bucket a bucket used only for sessions
     * @param attributes the codec for individual attributes
     * @param random generates session ids; must be cryptographically secure
     */
    public GrammeSessionRepository(
            GrammeClient client, String bucket, Codec<Object> attributes, Clock clock, RandomGenerator random) {
        this(
                SessionStore.of(client.bucket(bucket, Codec.utf8(), new SessionFormat())),
                new GrammeSession.SessionDependencies(attributes, clock, random));
    }

    GrammeSessionRepository(SessionStore store, GrammeSession.SessionDependencies surroundings) {
        this.store = store;
        this.surroundings = surroundings;
    }

    /** Sets the idle timeout of new sessions. The default is 30 minutes; a negative value means no timeout. */
    public void setDefaultMaxInactiveInterval(Duration interval) {
        timeout = interval;
    }

    @Override
    public GrammeSession createSession() {
        return GrammeSession.create(surroundings, timeout);
    }

    @Override
    public @Nullable GrammeSession findById(String text) {
        SessionId id = SessionId.parse(text).orElse(null);
        if (id == null) {
            return null;
        }
        Siblings<StoredSession> found = store.read(id.key());
        StoredSession session = merged(found).orElse(null);
        if (session == null || session.isOver(surroundings.clock().millis()) || !id.opens(session)) {
            return null;
        }
        return GrammeSession.of(surroundings, id, session, found.context());
    }

    private static Optional<StoredSession> merged(Siblings<StoredSession> found) {
        return found.isEmpty()
                ? Optional.empty()
                : Optional.of(StoredSession.merge(
                        found.all().stream().map(Sibling::value).toList()));
    }

    @Override
    public void save(GrammeSession session) {
        if (!session.isChanged()) {
            return;
        }
        for (int tries = 0; tries < TRIES; tries++) {
            if (tries > 0 && !lookAgain(session)) {
                return;
            }
            StoredSession changed = session.changed();
            Optional<Context> written = store.write(session.key(), changed, session.context(), life(changed));
            if (written.isPresent()) {
                session.onWritten(changed, written.get());
                return;
            }
        }
        throw new IllegalStateException("cannot save the session: too many requests are writing to it concurrently");
    }

    /** Reads the session again. Returns false if it has ended, in which case the write is dropped. */
    private boolean lookAgain(GrammeSession session) {
        Siblings<StoredSession> found = store.read(session.key());
        StoredSession now = merged(found).orElse(null);
        if (now == null || now.isOver(surroundings.clock().millis())) {
            return false;
        }
        session.onRead(now, found.context());
        return true;
    }

    /** Ends the session, even for requests in flight: their writes become siblings, and the end wins the merge. */
    @Override
    public void deleteById(String text) {
        SessionId id = SessionId.parse(text).orElse(null);
        if (id == null) {
            return;
        }
        for (int tries = 0; tries < TRIES; tries++) {
            Siblings<StoredSession> found = store.read(id.key());
            // Write the end even if no session is found, because a replica that this read missed may still have it.
            StoredSession ended =
                    merged(found).orElseGet(() -> createSession().changed()).ended();
            if (store.write(id.key(), ended, found.context(), life(ended)).isPresent()) {
                return;
            }
        }
        throw new IllegalStateException("cannot delete the session: too many requests are writing to it concurrently");
    }

    private static @Nullable Duration life(StoredSession session) {
        long seconds = session.timeoutSeconds();
        return seconds < 0 || seconds > LONGEST_SECONDS ? null : GRACE.plusSeconds(seconds);
    }
}
