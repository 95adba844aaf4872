package io.gramme.client;

import io.gramme.client.json.JsonReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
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
final class PageDecoder {
    private PageDecoder() {}

    /** @param bucket supplies the value codec and the resolver */
    static <S, V> ItemPage<S, V> items(FinalResponse response, Codec<S> sortCodec, AsyncBucket<S, V> bucket) {
        List<Item<S, V>> items = new ArrayList<>();
        Optional<String> next = readPage(response, reader -> items.add(readItem(response, reader, sortCodec, bucket)));
        return new ItemPage<>(items, next);
    }

    static <S> KeyPage<S> sortKeys(FinalResponse response, Codec<S> sortCodec) {
        List<S> keys = new ArrayList<>();
        Optional<String> next =
                readPage(response, reader -> keys.add(sortCodec.decode(ValueDecoder.sortKey(reader.value()), "")));
        return new KeyPage<>(keys, next, true);
    }

    /**
     * Reads a page and returns its cursor.
     *
     * @param onItem consumes one item
     */
    private static Optional<String> readPage(FinalResponse response, Consumer<JsonReader> onItem) {
        if (response.raw().status() != 200) {
            throw response.exception();
        }
        JsonReader reader = new JsonReader(response.raw().body());
        boolean hasItems = false;
        String next = "";
        for (String name = reader.firstName(); name != null; name = reader.nextName()) {
            if (name.equals("items")) {
                hasItems = true;
                for (boolean more = reader.firstElement(); more; more = reader.nextElement()) {
                    onItem.accept(reader);
                }
            } else if (name.equals("next")) {
                next = reader.value().text("");
            } else {
                reader.value();
            }
        }
        if (!hasItems || !reader.isComplete()) {
            throw ValueDecoder.parseFailure(response, "it is not a complete page of items");
        }
        return next.isEmpty() ? Optional.empty() : Optional.of(next);
    }

    private static <S, V> Item<S, V> readItem(
            FinalResponse response, JsonReader reader, Codec<S> sortCodec, AsyncBucket<S, V> bucket) {
        byte[] sort = null;
        String context = "";
        String etag = "";
        List<Sibling<V>> values = List.of();
        for (String name = reader.firstName(); name != null; name = reader.nextName()) {
            switch (name) {
                case "sort" -> sort = reader.value().text("").getBytes(StandardCharsets.UTF_8);
                case "sortBase64" ->
                    sort = Base64.getDecoder().decode(reader.value().text(""));
                case "context" -> context = reader.value().text("");
                case "etag" -> etag = reader.value().text("");
                case "siblings" -> values = JsonSibling.decodeAll(reader, bucket.values());
                default -> reader.value();
            }
        }
        if (sort == null || values.isEmpty()) {
            throw ValueDecoder.parseFailure(response, "an item has no sort key or no value");
        }
        Siblings<V> siblings = new Siblings<>(values, new Context(context), etag);
        boolean unresolved = siblings.isConflict() && bucket.policy().resolver() == null;
        return new Item<>(
                sortCodec.decode(sort, ""),
                siblings,
                unresolved ? null : bucket.resolve(siblings).orElseThrow());
    }

    /** Returns the elements of all pages. Only a page without a cursor ends the stream; an empty page does not. */
    static <P, T> Stream<T> stream(
            Range range,
            Function<Range, P> fetch,
            Function<P, List<T>> elements,
            Function<P, Optional<String>> nextCursor) {
        Spliterator<T> spliterator =
                new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL) {
                    private Iterator<T> current = Collections.emptyIterator();
                    private @Nullable Range remaining = range;

                    @Override
                    public boolean tryAdvance(Consumer<? super T> action) {
                        while (!current.hasNext()) {
                            if (remaining == null) {
                                return false;
                            }
                            P page = fetch.apply(remaining);
                            current = elements.apply(page).iterator();
                            remaining = nextCursor
                                    .apply(page)
                                    .map(range::withCursor)
                                    .orElse(null);
                        }
                        action.accept(current.next());
                        return true;
                    }
                };
        return StreamSupport.stream(spliterator, false);
    }
}
