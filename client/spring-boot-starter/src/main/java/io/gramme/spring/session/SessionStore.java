package io.gramme.spring.session;

import io.gramme.client.Bucket;
import io.gramme.client.ConflictException;
import io.gramme.client.Context;
import io.gramme.client.GrammeException;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.Siblings;
import io.gramme.client.UnavailableException;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The storage operations that the session repository needs. */
interface SessionStore {
    Siblings<StoredSession> read(String key);

    /**
     * Writes a session, replacing the versions that the context covers.
     *
     * @param ttl the TTL, or {@code null} for none
     * @return a context that also covers the new value, or empty if the key has too many siblings
     */
    Optional<Context> write(String key, StoredSession session, Context context, @Nullable Duration ttl);

    /**
     * Like {@link #write}, but also returns empty, after a random pause, if the write would leave a sibling.
     *
     * @param failures the number of this save's earlier attempts
     */
    default Optional<Context> writeAlone(
            String key, StoredSession session, Context context, @Nullable Duration ttl, int failures) {
        return write(key, session, context, ttl);
    }

    /** Returns a store backed by the bucket of the given name. */
    static SessionStore of(String name, Bucket<String, StoredSession> bucket) {
        return new SessionStore() {
            @Override
            public Siblings<StoredSession> read(String key) {
                return bucket.getAll(key);
            }

            @Override
            public Optional<Context> write(String key, StoredSession session, Context context, @Nullable Duration ttl) {
                return put(key, session, context, options(ttl));
            }

            @Override
            public Optional<Context> writeAlone(
                    String key, StoredSession session, Context context, @Nullable Duration ttl, int failures) {
                Optional<Context> written =
                        put(key, session, context, options(ttl).rejectingSiblings());
                if (written.isEmpty()) {
                    RandomPause.after(failures);
                }
                return written;
            }

            private Optional<Context> put(String key, StoredSession session, Context context, WriteOptions options) {
                try {
                    return Optional.of(
                            bucket.put(key, session, context, options).context());
                } catch (ConflictException overtaken) {
                    return Optional.empty();
                } catch (InvalidRequestException e) {
                    throw e.failure().status() == 413 ? tooLarge(name, session, e) : e;
                } catch (UnavailableException e) {
                    // Full disks accept deletes. The error stays, because a request in flight could undo this logout.
                    if (session.over() && e.failure().status() == 507) {
                        try {
                            deleteUnlessEnded(key);
                        } catch (GrammeException deleteFailure) {
                            e.addSuppressed(deleteFailure);
                        }
                    }
                    throw e;
                }
            }

            private void deleteUnlessEnded(String key) {
                Siblings<StoredSession> stored = read(key);
                if (!stored.isEmpty()
                        && stored.all().stream()
                                .noneMatch(version -> version.value().over())) {
                    bucket.delete(key, stored.context());
                }
            }
        };
    }

    private static WriteOptions options(@Nullable Duration ttl) {
        return ttl == null ? WriteOptions.defaults() : WriteOptions.defaults().withTtl(ttl);
    }

    private static RuntimeException tooLarge(String bucket, StoredSession session, InvalidRequestException cause) {
        String largest = session.attributes().entrySet().stream()
                .max(Comparator.comparingInt(attribute -> attribute.getValue().size()))
                .map(attribute -> ", of which the attribute " + attribute.getKey() + " takes "
                        + attribute.getValue().size())
                .orElse("");
        return new IllegalArgumentException(
                "cannot store a session of " + new SessionFormat().encode(session).length + " bytes" + largest
                        + ": it exceeds the value limit of the bucket " + bucket + " (1 MiB by default); store less in"
                        + " the session, or raise the limit to at most 8 MiB with: gramme bucket set " + bucket
                        + " maxValueBytes=8MiB",
                cause);
    }
}
