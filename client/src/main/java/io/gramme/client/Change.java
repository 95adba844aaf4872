package io.gramme.client;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An event of a change feed: the state of a plain key, item, document or strong key after it has changed. Immutable.
 *
 * <p>The bucket's codecs and resolver run on the calling thread, on each call of {@link #key}, {@link #value},
 * {@link #versioned} or {@link #siblings}. If they throw, only that call fails, so a consumer can set the change aside
 * with {@link #keyBytes} and {@link #rawSiblings}, and continue.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class Change<K, V> {
    /** The reason why a key has no value. */
    public enum Reason {
        /** The key was deleted. */
        DELETED,
        /** The key's TTL has elapsed. */
        EXPIRED,
        /** The key's record was removed: a late repeat of a deletion or expiry, or the first report of an expiry. */
        PURGED
    }

    private final AsyncBucket<K, V> bucket;
    private final FeedLine line;
    private final @Nullable Reason reason;

    /** @param reason {@code null} if the key has a value */
    Change(AsyncBucket<K, V> bucket, FeedLine line, @Nullable Reason reason) {
        this.bucket = bucket;
        this.line = line;
        this.reason = reason;
    }

    /** Decodes the plain key, or the key of the item's collection. */
    public K key() {
        return bucket.keys().decode(keyBytes(), "");
    }

    /** Returns a copy of the key as it is stored. */
    public byte[] keyBytes() {
        return line.key().clone();
    }

    /** Returns whether an item of a collection has changed. */
    public boolean isItem() {
        return line.sort().length > 0;
    }

    /**
     * Returns whether a strong key has changed, which needs {@link ChangeOptions#withStrong}. It is independent of the
     * plain key with the same name, and has an {@link #etag} but no context.
     */
    public boolean isStrong() {
        return line.isStrong();
    }

    /** Decodes the item's sort key; empty for a plain key. */
    public <S> Optional<S> sort(Codec<S> codec) {
        return isItem() ? Optional.of(codec.decode(sortBytes(), "")) : Optional.empty();
    }

    /** Returns a copy of the item's sort key as it is stored; empty for a plain key. */
    public byte[] sortBytes() {
        return line.sort().clone();
    }

    /** Returns whether the key has no value. The feed may never have delivered a value for it. */
    public boolean isDeleted() {
        return reason != null;
    }

    /** Returns why the key has no value; empty if it has one. */
    public Optional<Reason> reason() {
        return Optional.ofNullable(reason);
    }

    /**
     * Decodes the value, with any siblings merged by the bucket's resolver.
     *
     * @throws NoSuchElementException if the key {@linkplain #isDeleted is deleted}
     * @throws SiblingsException if the key has siblings and the bucket has no resolver
     */
    public V value() {
        return versioned().value();
    }

    /** Like {@link #value()}, with the context, ETag and times. */
    public Versioned<V> versioned() {
        return bucket.resolve(siblings())
                .orElseThrow(() -> new NoSuchElementException(
                        "the key " + Paths.encodeBytes(line.key()) + " has no value: check isDeleted() first"));
    }

    /** Decodes all values without resolving them; empty if the key is deleted. */
    public Siblings<V> siblings() {
        return siblings(bucket.values());
    }

    /** Like {@link #siblings()}, with the values as they are stored. */
    public Siblings<byte[]> rawSiblings() {
        return siblings(Codec.bytes());
    }

    private <T> Siblings<T> siblings(Codec<T> codec) {
        List<Sibling<T>> decoded = new ArrayList<>(line.readSiblings().size());
        for (JsonSibling sibling : line.readSiblings()) {
            decoded.add(sibling.decode(codec));
        }
        return new Siblings<>(decoded, context(), etag());
    }

    /** Returns the context with which a put or delete replaces this state; {@link Context#none()} if it is deleted. */
    public Context context() {
        return new Context(line.context());
    }

    /**
     * Returns the ETag, without quotes; empty if the key is deleted. An event that repeats a state has the same ETag.
     */
    public String etag() {
        return line.etag();
    }

    /** Returns the event as the node sent it: one line of JSON, which also has the values' metadata. */
    public String json() {
        return new String(line.bytes(), StandardCharsets.UTF_8);
    }

    @Override
    public String toString() {
        return "Change[key=" + Paths.encodeBytes(line.key())
                + (isItem() ? ", sort=" + Paths.encodeBytes(line.sort()) : "")
                + (isStrong() ? ", strong" : "")
                + (reason == null ? ", etag=" + etag() : ", reason=" + reason) + "]";
    }
}
