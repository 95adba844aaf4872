package io.gramme.spring.session;

import io.gramme.client.Bucket;
import io.gramme.client.ConflictException;
import io.gramme.client.Context;
import io.gramme.client.Siblings;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The storage operations that the session repository needs. */
interface SessionStore {
    Siblings<StoredSession> read(String key);

    /**
     * Writes a session, replacing the versions that the context covers.
     *
     * @param life the TTL, or {@code null} for none
     * @return a context that also covers the new value, or empty if the key has too many siblings
     */
    Optional<Context> write(String key, StoredSession session, Context context, @Nullable Duration life);

    /** Returns a store backed by a bucket. */
    static SessionStore of(Bucket<String, StoredSession> bucket) {
        return new SessionStore() {
            @Override
            public Siblings<StoredSession> read(String key) {
                return bucket.getAll(key);
            }

            @Override
            public Optional<Context> write(
                    String key, StoredSession session, Context context, @Nullable Duration life) {
                WriteOptions options = WriteOptions.defaults();
                try {
                    return Optional.of(bucket.put(key, session, context, life == null ? options : options.withTtl(life))
                            .context());
                } catch (ConflictException tooMany) {
                    return Optional.empty();
                }
            }
        };
    }
}
