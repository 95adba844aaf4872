package io.gramme.examples.cart;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable shopping cart, stored as a document such as {@code {"articles":{"book":2}}}.
 *
 * @param articles the quantity of each article, sorted by article
 */
public record Cart(Map<String, Integer> articles) {
    /** @param articles {@code null} if the document lacks the field, because all articles were removed concurrently */
    public Cart(@Nullable Map<String, Integer> articles) {
        this.articles = articles == null ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(articles));
    }

    public static Cart empty() {
        return new Cart(Map.of());
    }
}
