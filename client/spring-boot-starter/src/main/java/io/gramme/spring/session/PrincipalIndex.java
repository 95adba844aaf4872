package io.gramme.spring.session;

import io.gramme.client.Context;
import io.gramme.client.Sibling;
import io.gramme.client.Siblings;
import io.gramme.spring.session.GrammeSession.SessionDependencies;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.session.PrincipalNameIndexResolver;

/**
 * Maps principal names to the keys of their sessions: one collection per principal, one item per session. Thread-safe.
 *
 * <p>An entry is written before any version of the session that has the principal, and outlives that version. The index
 * may therefore name too many sessions, which the reader filters, but never too few. An entry is deleted only after a
 * logout, which is final. All others expire, because a request in flight may still rely on them.
 */
final class PrincipalIndex {
    private static final Logger LOG = LoggerFactory.getLogger(PrincipalIndex.class);
    private static final PrincipalNameIndexResolver<GrammeSession> NAME_RESOLVER = new PrincipalNameIndexResolver<>();
    private static final String SECURITY_CONTEXT = "SPRING_SECURITY_CONTEXT";
    /** The assumed lifetime of a session without a TTL. With its margin, it stays below the longest TTL. */
    private static final Duration MAX_ENTRY_LIFETIME = Duration.ofDays(13 * 365);
    /** How long unchanged sessions are not written for the index's sake after the cluster has rejected collections. */
    private static final long PAUSE_MILLIS = 5_000;

    private static final int MAX_ATTEMPTS = 8;

    private final IndexStore store;
    private final SessionDependencies dependencies;
    /** Zero unless the latest request found a cluster without collections. */
    private volatile long pausedUntilMillis;

    PrincipalIndex(IndexStore store, SessionDependencies dependencies) {
        this.store = store;
        this.dependencies = dependencies;
    }

    /**
     * Returns the key of a principal's collection. A hash has a fixed length and keeps names out of logs and metrics.
     */
    static String collectionKey(String principal) {
        return "principal." + Base64.getUrlEncoder().withoutPadding().encodeToString(SessionId.sha256(principal));
    }

    /** Returns the session's principal name, or {@code null} if it has none. */
    private static @Nullable String principal(GrammeSession session) {
        return NAME_RESOLVER.resolveIndexValueFor(session);
    }

    /**
     * Returns the collection in which a session belongs, or {@code null} if it has no principal. If this application
     * cannot decode the security context, the receipt names the collection that an application which can has chosen.
     */
    static @Nullable String collectionOf(GrammeSession session) {
        String principal = principal(session);
        if (principal != null) {
            return collectionKey(principal);
        }
        PrincipalIndexEntry receipt = session.stored().receipt();
        return receipt != null
                        && session.getAttributeNames().contains(SECURITY_CONTEXT)
                        && session.getAttribute(SECURITY_CONTEXT) == null
                ? receipt.collection()
                : null;
    }

    /**
     * Whether the session has a principal but was stored without an entry, by an older release or in an older cluster.
     */
    boolean isMissingEntry(GrammeSession session) {
        return session.stored().receipt() == null
                && dependencies.clock().millis() >= pausedUntilMillis
                && principal(session) != null;
    }

    /**
     * Adds or extends the entry of a session that is about to be written, if necessary. Does nothing if the cluster has
     * no collections.
     *
     * @param ttl the TTL of that write, or {@code null} for none
     * @return the session to write
     */
    StoredSession ensureEntry(String key, StoredSession session, @Nullable Duration ttl) {
        // Decodes the bytes that will be stored, because the request may have modified its objects since it set them.
        String collection = collectionOf(GrammeSession.of(dependencies, key, session, Context.none(), 0));
        if (collection == null) {
            return session;
        }
        long now = dependencies.clock().millis();
        long ttlMillis = (ttl == null || ttl.compareTo(MAX_ENTRY_LIFETIME) > 0 ? MAX_ENTRY_LIFETIME : ttl).toMillis();
        PrincipalIndexEntry receipt = session.receipt();
        if (receipt != null && receipt.collection().equals(collection) && receipt.until() >= now + ttlMillis) {
            return session;
        }
        try {
            // The margin of half a lifetime lets the writes of about one timeout pass without a renewal.
            long expiryMillis = extend(collection, key, now, now + ttlMillis + ttlMillis / 2);
            pausedUntilMillis = 0;
            return session.withReceipt(new PrincipalIndexEntry(collection, expiryMillis));
        } catch (IndexStore.NoCollectionsException e) {
            if (pausedUntilMillis == 0) {
                LOG.info("Sessions cannot be found by principal name until the cluster has reached feature level 4");
            }
            pausedUntilMillis = now + PAUSE_MILLIS;
            return session;
        }
    }

    /** Returns the entry's new expiry time, which is never earlier than that of a version that it replaces. */
    private long extend(String collection, String key, long now, long minExpiryMillis) {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Siblings<String> siblings = store.read(collection, key);
            long expiryMillis = siblings.all().stream()
                    .map(Sibling::value)
                    .map(Long::valueOf)
                    .reduce(minExpiryMillis, Math::max);
            if (store.write(
                    collection,
                    key,
                    Long.toString(expiryMillis),
                    siblings.context(),
                    Duration.ofMillis(expiryMillis - now))) {
                return expiryMillis;
            }
        }
        throw GrammeSessionRepository.contentionFailure("save");
    }

    /** Returns the keys of all sessions that may belong to the principal. */
    List<String> keys(String principal) {
        try {
            List<String> keys = store.keys(collectionKey(principal));
            pausedUntilMillis = 0;
            return keys;
        } catch (IndexStore.NoCollectionsException e) {
            throw new IllegalStateException(
                    "cannot find sessions by principal name: the cluster is below feature level 4; upgrade all nodes"
                            + " to release 0.4.0 or later, then run: gramme cluster upgrade",
                    e.getCause());
        }
    }

    /** Deletes the entry of a session that has been logged out. A failure is only logged. */
    void remove(String collection, String key) {
        try {
            Siblings<String> siblings = store.read(collection, key);
            if (!siblings.isEmpty()) {
                store.delete(collection, key, siblings.context());
            }
        } catch (RuntimeException failure) {
            LOG.debug("cannot delete the index entry of an ended session; the next lookup retries", failure);
        }
    }
}
