package io.gramme.spring.session;

import io.gramme.client.Bucket;
import io.gramme.client.Codec;
import io.gramme.client.ConflictException;
import io.gramme.client.Context;
import io.gramme.client.ContextRequiredException;
import io.gramme.client.InvalidRequestException;
import io.gramme.client.Items;
import io.gramme.client.Range;
import io.gramme.client.Siblings;
import io.gramme.client.WriteOptions;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The storage operations that the principal index needs. An entry is an item whose sort key is a session's key, and
 * whose value is its own expiry time in epoch milliseconds, as decimal text.
 */
interface IndexStore {
    /** Thrown by any operation if the cluster is too old to have collections. */
    final class NoCollectionsException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        NoCollectionsException(Throwable cause) {
            super(cause);
        }
    }

    Siblings<String> read(String collection, String key);

    /** Replaces the versions that the context covers. Returns false if concurrent writes have prevented that. */
    boolean write(String collection, String key, String value, Context context, Duration ttl);

    void delete(String collection, String key, Context context);

    /** Returns all sort keys of a collection, or fails. */
    List<String> keys(String collection);

    /** Returns a store backed by the collections of a bucket. */
    static IndexStore of(Bucket<String, String> bucket) {
        return new IndexStore() {
            @Override
            public Siblings<String> read(String collection, String key) {
                return withItems(collection, items -> items.getAll(key));
            }

            @Override
            public boolean write(String collection, String key, String value, Context context, Duration ttl) {
                WriteOptions options = WriteOptions.defaults().withTtl(ttl);
                try {
                    withItems(collection, items -> items.put(key, value, context, options));
                    return true;
                } catch (ConflictException | ContextRequiredException e) {
                    return false;
                }
            }

            @Override
            public void delete(String collection, String key, Context context) {
                withItems(collection, items -> items.delete(key, context));
            }

            @Override
            public List<String> keys(String collection) {
                return withItems(
                        collection, items -> items.allSortKeys(Range.all()).toList());
            }

            private <T> T withItems(String collection, Function<Items<String, String>, T> request) {
                try {
                    return request.apply(bucket.items(collection, Codec.utf8()));
                } catch (InvalidRequestException e) {
                    // Nodes of release 0.3.0 and earlier lack the route.
                    boolean olderCluster = List.of("older-members", "no-such-route")
                            .contains(e.failure().type());
                    throw olderCluster ? new NoCollectionsException(e) : e;
                }
            }
        };
    }
}
