package io.gramme.examples.cart;

import com.fasterxml.jackson.annotation.JsonIgnore;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An immutable shopping cart, represented as the added lines and the names of the removed lines.
 *
 * <p>The cart is an observed-remove set: merging takes the union of both parts, so it is commutative, associative and
 * idempotent. A removal affects only the lines that it has seen, so a concurrently added line survives, even for the
 * same article. Dynamo's cart merged the articles themselves, which could resurrect deleted ones (§6.2). This cart
 * avoids that by keeping the names of removed lines.
 *
 * @param added the lines by name; each addition uses a unique name
 * @param removed the names of the removed lines
 */
public record Cart(Map<String, Line> added, Set<String> removed) {
    /**
     * A quantity of one article.
     *
     * @param quantity at least 1
     */
    public record Line(String article, int quantity) {
        public Line {
            if (quantity < 1) {
                throw new IllegalArgumentException(
                        "quantity must be at least 1, but was " + quantity + " for " + article);
            }
        }
    }

    public Cart {
        added = Collections.unmodifiableMap(new TreeMap<>(added));
        removed = Collections.unmodifiableSet(new TreeSet<>(removed));
    }

    public static Cart empty() {
        return new Cart(Map.of(), Set.of());
    }

    /** Adds a line. Adding the same line again has no effect, so retries are safe. */
    public Cart add(String name, Line line) {
        Map<String, Line> more = new TreeMap<>(added);
        more.put(name, line);
        return new Cart(more, removed);
    }

    /** Removes all lines of the article that this cart contains. */
    public Cart remove(String article) {
        Set<String> gone = new TreeSet<>(removed);
        Map<String, Line> left = new TreeMap<>(added);
        added.forEach((name, line) -> {
            if (line.article().equals(article)) {
                gone.add(name);
                left.remove(name);
            }
        });
        return new Cart(left, gone);
    }

    /** Removes the lines that an earlier state of this cart contained. Lines that were added since then remain. */
    public Cart without(Cart earlier) {
        return merge(new Cart(Map.of(), earlier.added.keySet()));
    }

    /** Returns the lines of both carts, except those that either cart has removed. */
    public Cart merge(Cart other) {
        Set<String> gone = new TreeSet<>(removed);
        gone.addAll(other.removed);
        Map<String, Line> lines = new TreeMap<>(added);
        lines.putAll(other.added);
        lines.keySet().removeAll(gone);
        return new Cart(lines, gone);
    }

    /** Returns the total quantity of each article, sorted by article. */
    @JsonIgnore
    public Map<String, Integer> articles() {
        Map<String, Integer> articles = new TreeMap<>();
        added.values().forEach(line -> articles.merge(line.article(), line.quantity(), Integer::sum));
        return articles;
    }
}
