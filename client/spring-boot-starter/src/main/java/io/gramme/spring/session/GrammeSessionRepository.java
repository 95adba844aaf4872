package io.gramme.spring.session;

import io.gramme.client.Codec;
import io.gramme.client.Context;
import io.gramme.client.GrammeClient;
import io.gramme.client.GrammeException;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.session.FindByIndexNameSessionRepository;

/**
 * Stores HTTP sessions in a bucket, one key per session. Thread-safe.
 *
 * <p>The semantics resemble a servlet container's in-memory sessions: concurrent requests of a session eventually see
 * each other's attributes, the latest change to each attribute wins, and a logout ends the session for all of them.
 *
 * <p>A request writes the session only if it has changed. The write carries the context of the read, so concurrent
 * writes become siblings, which the next reader merges. Expired sessions are removed by their TTL.
 *
 * <p>The same bucket holds an index of the sessions by principal name, if the cluster is at feature level 4 or later.
 */
public final class GrammeSessionRepository implements FindByIndexNameSessionRepository<GrammeSession> {
    /*
     * A logout, a new id or a removed attribute takes effect by winning the merge, so its sibling must not expire while
     * a concurrent sibling is valid. Three rules ensure that, wherever a request pauses or fails:
     *
     * 1. A request can keep a session valid only until one timeout after a read that found it valid. Every version's
     *    TTL covers that for the longest timeout that the session has ever had.
     * 2. A request that wants a longer timeout first stores an announcement, which extends only the TTL, and then
     * reads. 3. A request that stores a change reads afterwards, and writes again if it finds a longer announcement.
     *
     * Under rules 2 and 3 both requests write before they read, so at least one of them sees the other.
     */

    /** Added to the TTL to allow for clock skew and for the duration of requests to the cluster. */
    private static final Duration TTL_MARGIN = Duration.ofMinutes(10);
    /** The longest TTL to use, given the store's limit. A session with a longer timeout has no TTL. */
    private static final long MAX_TTL_SECONDS = Duration.ofDays(19 * 365).toSeconds();

    private static final int MAX_ATTEMPTS = 8;
    /** A node rewrites all siblings with each write, so saves of a large session first try to avoid creating one. */
    private static final int CONDITIONAL_ATTEMPTS = 10;

    private static final int LARGE_SESSION_BYTES = 32_768;
    private static final Logger LOG = LoggerFactory.getLogger(GrammeSessionRepository.class);

    private final SessionStore store;
    private final PrincipalIndex index;
    private final SessionHandles handles = new SessionHandles();
    private final AtomicBoolean copiedHandleLogged = new AtomicBoolean();
    private final GrammeSession.SessionDependencies dependencies;
    private volatile Duration defaultTimeout = Duration.ofMinutes(30);

    /**
     * Creates a repository. Applications that use the same bucket share their sessions.
     *
     * @param bucket a bucket used only for sessions
     * @param attributeCodec the codec for individual attributes
     * @param random generates session ids; must be cryptographically secure
     */
    public GrammeSessionRepository(
            GrammeClient client, String bucket, Codec<Object> attributeCodec, Clock clock, RandomGenerator random) {
        this(
                SessionStore.of(bucket, client.bucket(bucket, Codec.utf8(), new SessionFormat())),
                IndexStore.of(client.bucket(bucket, Codec.utf8(), Codec.utf8())),
                new GrammeSession.SessionDependencies(attributeCodec, clock, random));
    }

    GrammeSessionRepository(SessionStore store, IndexStore indexStore, GrammeSession.SessionDependencies dependencies) {
        this.store = store;
        this.index = new PrincipalIndex(indexStore, dependencies);
        this.dependencies = dependencies;
    }

    /** Sets the idle timeout of new sessions. The default is 30 minutes; zero or less means no timeout. */
    public void setDefaultMaxInactiveInterval(Duration interval) {
        defaultTimeout = interval;
    }

    @Override
    public GrammeSession createSession() {
        return GrammeSession.create(dependencies, defaultTimeout);
    }

    /**
     * Returns the session of an id, or {@code null} if it has ended or the id is not valid. A handle is accepted only
     * as the {@code String} object that a lookup returned, so that a client cannot use its text as a session id.
     */
    @Override
    public @Nullable GrammeSession findById(String idOrHandle) {
        SessionId id = SessionId.parse(idOrHandle).orElse(null);
        String key = id != null ? id.key() : keyOfIssuedHandle(idOrHandle);
        GrammeSession session = key == null ? null : read(key, idOrHandle);
        return session != null && isValid(session) && (id == null || id.matchesSecret(session.stored()))
                ? session
                : null;
    }

    private @Nullable String keyOfIssuedHandle(String idOrHandle) {
        String key = SessionHandles.key(idOrHandle).orElse(null);
        if (key == null || handles.isIssued(idOrHandle)) {
            return key;
        }
        if (!copiedHandleLogged.getAndSet(true)) {
            LOG.warn("findById does not accept a copy of a session handle, such as a request parameter or a cookie;"
                    + " select the session from the result of findByPrincipalName, or use deleteById");
        }
        return null;
    }

    /** Reads a session, which may have ended or expired, and gives it the id. */
    private @Nullable GrammeSession read(String key, String id) {
        long readAtMillis = dependencies.clock().millis();
        Siblings<StoredSession> siblings = store.read(key);
        StoredSession session = merge(siblings).orElse(null);
        if (session == null) {
            return null;
        }
        discardLateWrites(key, siblings, session);
        return GrammeSession.of(dependencies, id, session, siblings.context(), readAtMillis);
    }

    private boolean isValid(GrammeSession session) {
        return !session.stored().isEndedOrExpired(dependencies.clock().millis());
    }

    /**
     * Returns the valid sessions of a principal, with one read for each. The session of the current servlet request has
     * its session id. The others have handles as their ids, which are the same in every process and which
     * {@link #deleteById} accepts, but which cannot serve as a cookie.
     *
     * @param indexName {@link #PRINCIPAL_NAME_INDEX_NAME}; any other index is empty
     * @throws IllegalStateException if the cluster is below feature level 4
     * @throws GrammeException if the index or one of the sessions cannot be read
     */
    @Override
    public Map<String, GrammeSession> findByIndexNameAndIndexValue(String indexName, String principal) {
        if (!PRINCIPAL_NAME_INDEX_NAME.equals(indexName)) {
            return Map.of();
        }
        SessionId current = CurrentRequest.sessionId().orElse(null);
        String collection = PrincipalIndex.collectionKey(principal);
        Map<String, GrammeSession> sessions = new LinkedHashMap<>();
        for (String key : index.keys(principal)) {
            String id = current != null && current.key().equals(key) ? current.toString() : handles.issue(key);
            GrammeSession session = read(key, id);
            if (session == null) {
                continue;
            }
            if (session.stored().over()) {
                index.remove(collection, key);
            } else if (isValid(session) && collection.equals(PrincipalIndex.collectionOf(session))) {
                sessions.put(id, session);
            }
        }
        return sessions;
    }

    private static Optional<StoredSession> merge(Siblings<StoredSession> siblings) {
        return siblings.isEmpty()
                ? Optional.empty()
                : Optional.of(StoredSession.merge(
                        siblings.all().stream().map(Sibling::value).toList()));
    }

    /** Stores the changes to a session. They are dropped if the session has ended in the meantime. */
    @Override
    public void save(GrammeSession session) {
        boolean needsWrite = session.needsWrite() || index.isMissingEntry(session);
        if (!needsWrite || (session.isStale() && !readAgain(session))) {
            return;
        }
        boolean modified = session.isModified() && !session.isNew();
        int conditionalAttempts = 0;
        for (int attempt = 0; attempt < MAX_ATTEMPTS + conditionalAttempts; attempt++) {
            StoredSession announcement = session.timeoutAnnouncement();
            StoredSession next = ensureIndexed(session.key(), announcement != null ? announcement : session.changed());
            Optional<Context> written = !session.isNew() && attempt < CONDITIONAL_ATTEMPTS && isLarge(next)
                    ? store.writeAlone(session.key(), next, session.context(), ttl(next), conditionalAttempts++)
                    : store.write(session.key(), next, session.context(), ttl(next));
            if (written.isPresent() && announcement == null) {
                session.onWritten(next, written.get());
                if (modified) {
                    extendTtlToSiblings(session.key(), next);
                }
                return;
            }
            if (!readAgain(session)) {
                return;
            }
        }
        throw contentionFailure("save");
    }

    private static boolean isLarge(StoredSession session) {
        return session.attributes().values().stream()
                        .mapToLong(attribute -> attribute.size())
                        .sum()
                > LARGE_SESSION_BYTES;
    }

    private StoredSession ensureIndexed(String key, StoredSession session) {
        return index.ensureEntry(key, session, ttl(session));
    }

    /** Reads the key after a write, and merges the write with any concurrent sibling that has a longer TTL. */
    private void extendTtlToSiblings(String key, StoredSession written) {
        long coveredSeconds = written.longestSeconds();
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Siblings<StoredSession> siblings = store.read(key);
            StoredSession merged = merge(siblings).orElse(written);
            if (merged.longestSeconds() <= coveredSeconds) {
                discardLateWrites(key, siblings, merged);
                return;
            }
            StoredSession next = merged.over() ? merged.ended() : ensureIndexed(key, merged);
            if (store.write(key, next, siblings.context(), ttl(next)).isPresent()) {
                coveredSeconds = next.longestSeconds();
            }
        }
        throw contentionFailure(written.over() ? "delete" : "save");
    }

    static IllegalStateException contentionFailure(String action) {
        return new IllegalStateException(
                "cannot " + action + " the session: too many requests are writing to it concurrently");
    }

    /** Reads the session again. Returns false if it has ended, or may have. */
    private boolean readAgain(GrammeSession session) {
        long readAtMillis = dependencies.clock().millis();
        Siblings<StoredSession> siblings = store.read(session.key());
        StoredSession stored = merge(siblings).orElse(null);
        if (stored == null) {
            return false;
        }
        if (stored.over()) {
            discardLateWrites(session.key(), siblings, stored);
            return false;
        }
        // The stored session may have expired only because this request's access is not stored yet.
        long now = dependencies.clock().millis();
        if (stored.isEndedOrExpired(now) && !session.wouldSeeLogout(now)) {
            return false;
        }
        session.onRead(stored, siblings.context(), readAtMillis);
        return true;
    }

    /**
     * If the session has ended, replaces its live siblings, which hold attributes and may come from an older release.
     */
    private void discardLateWrites(String key, Siblings<StoredSession> siblings, StoredSession merged) {
        if (!merged.over()
                || siblings.all().stream().allMatch(sibling -> sibling.value().over())) {
            return;
        }
        try {
            store.write(key, merged.ended(), siblings.context(), ttl(merged));
        } catch (GrammeException failure) {
            LOG.debug("cannot discard the late writes to an ended session; the next read retries", failure);
        }
    }

    /**
     * Ends the session, even for requests in flight. An id that {@link GrammeSession#changeSessionId()} has replaced is
     * accepted too, so that a logout which overlaps a change of the id takes effect. So is a handle from a lookup in
     * any process.
     */
    @Override
    public void deleteById(String idOrHandle) {
        String key = SessionId.keyOf(idOrHandle).orElse(null);
        if (key == null) {
            return;
        }
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Siblings<StoredSession> siblings = store.read(key);
            // Write the end even if no session is found, because a replica that this read missed may still have it.
            StoredSession session =
                    merge(siblings).orElseGet(() -> createSession().changed());
            StoredSession ended = session.ended();
            if (store.write(key, ended, siblings.context(), ttl(ended)).isPresent()) {
                extendTtlToSiblings(key, ended);
                PrincipalIndexEntry receipt = session.receipt();
                if (receipt != null) {
                    index.remove(receipt.collection(), key);
                }
                return;
            }
        }
        throw contentionFailure("delete");
    }

    /** Covers two timeouts: a request may read the session at the end of the first, and then extend it. */
    private static @Nullable Duration ttl(StoredSession session) {
        long seconds = session.longestSeconds();
        return seconds > MAX_TTL_SECONDS / 2 ? null : TTL_MARGIN.plusSeconds(2 * seconds);
    }
}
