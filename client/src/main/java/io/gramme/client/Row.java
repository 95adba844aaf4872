package io.gramme.client;

import io.gramme.client.json.Json;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A key or an item that matched a find. The accessors for its value throw {@link IllegalStateException} if the find
 * was {@linkplain Match#keysOnly() for keys only}. Immutable.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public final class Row<K, V> {
    private final ListedKey<K> name;
    private final Json term;
    private final @Nullable Item<?, V> content;

    Row(ListedKey<K> name, Json term, @Nullable Item<?, V> content) {
        this.name = name;
        this.term = term;
        this.content = content;
    }

    /** Returns the plain key, or the key of the item's collection. */
    public K key() {
        return name.key();
    }

    /** Decodes the item's sort key; empty for a plain key. */
    public <S> Optional<S> sort(Codec<S> codec) {
        return name.sort(codec);
    }

    /**
     * Returns the first matching term: a {@link String}, {@link BigDecimal}, {@link Boolean} or {@code null} for each
     * field of the index. A number whose exponent exceeds the range of {@code BigDecimal} becomes a {@link Double}.
     */
    public List<@Nullable Object> term() {
        return term.items().stream().<@Nullable Object>map(Row::toScalar).toList();
    }

    private static @Nullable Object toScalar(Json json) {
        String text = json.text("");
        try {
            return switch (json.raw()[0]) {
                case '"' -> text;
                case 'n' -> null;
                case 't', 'f' -> Boolean.valueOf(text);
                default -> new BigDecimal(text);
            };
        } catch (NumberFormatException exponentOverflow) {
            return Double.valueOf(text);
        }
    }

    /**
     * Returns the value, with any siblings merged by the bucket's resolver. A row matches if any sibling does, so the
     * merged value may not match.
     *
     * @throws SiblingsException if the row has siblings and the bucket has no resolver; other rows are not affected
     */
    public V value() {
        try {
            return content().value();
        } catch (SiblingsException unresolved) {
            throw new SiblingsException(
                    unresolved.siblings(),
                    " of the key " + key() + " and no resolver; call withResolver on the bucket, or read siblings()");
        }
    }

    /** Returns the context to pass to the next put or delete of this key or item. */
    public Context context() {
        return content().context();
    }

    /** Returns all values without resolving them, including those that do not match. */
    public Siblings<V> siblings() {
        return content().siblings();
    }

    private Item<?, V> content() {
        if (content == null) {
            throw new IllegalStateException("the row has no value or context; remove keysOnly() from the match");
        }
        return content;
    }

    @Override
    public String toString() {
        return "Row[" + name + ", term=" + term() + "]";
    }
}
