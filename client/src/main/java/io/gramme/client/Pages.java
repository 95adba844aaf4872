package io.gramme.client;

import io.gramme.client.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Decodes the pages of range queries, and joins them into a stream. */
final class Pages {
    private Pages() {}

    /** @param bucket supplies the value codec and the resolver */
    static <S, V> ItemPage<S, V> items(FinalResponse response, Codec<S> sorts, AsyncBucket<S, V> bucket) {
        Json page = page(response);
        List<Item<S, V>> items = new ArrayList<>();
        for (Json entry : page.at("items").items()) {
            Siblings<V> siblings = BatchResults.siblings(entry, bucket.values());
            boolean unresolved = siblings.isConflict() && bucket.policy().resolver() == null;
            S sort = sorts.decode(Values.sort(entry), "");
            items.add(new Item<>(
                    sort,
                    siblings,
                    unresolved ? null : bucket.resolved(siblings).orElseThrow()));
        }
        return new ItemPage<>(items, next(page));
    }

    static <S> KeyPage<S> sortKeys(FinalResponse response, Codec<S> sorts) {
        Json page = page(response);
        List<S> keys = new ArrayList<>();
        for (Json entry : page.at("items").items()) {
            keys.add(sorts.decode(Values.sort(entry), ""));
        }
        return new KeyPage<>(keys, next(page), true);
    }

    private static Json page(FinalResponse response) {
        if (response.answer().status() != 200) {
            throw response.exception();
        }
        return Values.json(response);
    }

    private static Optional<String> next(Json page) {
        return Optional.of(page.at("next").text("")).filter(cursor -> !cursor.isEmpty());
    }

    /** Returns the elements of all pages. Only a page without a cursor ends the stream; an empty page does not. */
    static <P, T> Stream<T> stream(
            Range range, Function<Range, P> fetch, Function<P, List<T>> elements, Function<P, Optional<String>> next) {
        Spliterator<T> lazy =
                new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL) {
                    private Iterator<T> current = Collections.emptyIterator();
                    private @Nullable Range rest = range;

                    @Override
                    public boolean tryAdvance(Consumer<? super T> action) {
                        while (!current.hasNext()) {
                            if (rest == null) {
                                return false;
                            }
                            P page = fetch.apply(rest);
                            current = elements.apply(page).iterator();
                            rest = next.apply(page).map(range::withCursor).orElse(null);
                        }
                        action.accept(current.next());
                        return true;
                    }
                };
        return StreamSupport.stream(lazy, false);
    }
}
