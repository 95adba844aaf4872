package io.gramme.client;

import org.jspecify.annotations.Nullable;

/**
 * An item that a range query returned. It has at least one value. Immutable.
 *
 * @param <S> the sort key type
 * @param <V> the value type
 */
public final class Item<S, V> {
    private final S sort;
    private final Siblings<V> siblings;
    private final @Nullable Versioned<V> resolved;

    /** @param resolved {@code null} if the item has siblings and the bucket has no resolver */
    Item(S sort, Siblings<V> siblings, @Nullable Versioned<V> resolved) {
        this.sort = sort;
        this.siblings = siblings;
        this.resolved = resolved;
    }

    /** Returns the sort key. */
    public S sort() {
        return sort;
    }

    /**
     * Returns the value, with any siblings merged by the bucket's resolver.
     *
     * @throws SiblingsException if the item has siblings and the bucket has no resolver; the other items of the page
     *     are not affected
     */
    public V value() {
        return versioned().value();
    }

    /**
     * Returns the value with its context, ETag and times. As in a batch result, the ETag has no quotes.
     *
     * @throws SiblingsException like {@link #value()}
     */
    public Versioned<V> versioned() {
        if (resolved == null) {
            throw new SiblingsException(siblings);
        }
        return resolved;
    }

    /** Returns the context to pass to the next put or delete of this item. */
    public Context context() {
        return siblings.context();
    }

    /** Returns all values without resolving them. */
    public Siblings<V> siblings() {
        return siblings;
    }

    @Override
    public String toString() {
        return "Item[sort=" + sort + ", siblings=" + siblings + "]";
    }
}
