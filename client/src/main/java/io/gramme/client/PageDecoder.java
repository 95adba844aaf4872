package io.gramme.client;

import io.gramme.client.json.Json;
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

/** Decodes the pages of range queries and finds, and joins them into a stream. */
final class PageDecoder {
    private PageDecoder() {}

    /** @param bucket supplies the value codec and the resolver */
    static <S, V> ItemPage<S, V> items(FinalResponse response, Codec<S> sortCodec, AsyncBucket<S, V> bucket) {
        List<Item<S, V>> items = new ArrayList<>();
        Optional<String> next =
                readPage(response, "items", reader -> items.add(readItem(response, reader, sortCodec, bucket)));
        return new ItemPage<>(items, next);
    }

    static <S> KeyPage<S> sortKeys(FinalResponse response, Codec<S> sortCodec) {
        List<S> keys = new ArrayList<>();
        Optional<String> next = readPage(
                response, "items", reader -> keys.add(sortCodec.decode(ValueDecoder.sortKey(reader.value()), "")));
        return new KeyPage<>(keys, next, true);
    }

    /**
     * Reads a page and returns its cursor.
     *
     * @param member the name of the array that holds the items or rows
     * @param onItem consumes one item
     */
    private static Optional<String> readPage(FinalResponse response, String member, Consumer<JsonReader> onItem) {
        if (response.raw().status() != 200) {
            throw response.exception();
        }
        JsonReader reader = new JsonReader(response.raw().body());
        boolean hasItems = false;
        String next = "";
        for (String name = reader.firstName(); name != null; name = reader.nextName()) {
            if (name.equals(member)) {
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
            throw ValueDecoder.parseFailure(response, "it is not a complete page of " + member);
        }
        return next.isEmpty() ? Optional.empty() : Optional.of(next);
    }

    private static <S, V> Item<S, V> readItem(
            FinalResponse response, JsonReader reader, Codec<S> sortCodec, AsyncBucket<S, V> bucket) {
        Entry<V> entry = new Entry<>(reader, bucket.values());
        if (entry.sort.length == 0 || entry.values.isEmpty()) {
            throw ValueDecoder.parseFailure(response, "an item has no sort key or no value");
        }
        return entry.resolve(sortCodec.decode(entry.sort, ""), bucket);
    }

    static <K, V> RowPage<K, V> rows(FinalResponse response, AsyncBucket<K, V> bucket, boolean hasValues) {
        List<Row<K, V>> rows = new ArrayList<>();
        Optional<String> next = readPage(response, "rows", reader -> {
            Entry<V> entry = new Entry<>(reader, bucket.values());
            if (entry.key.length == 0 || !entry.term.isArray() || (hasValues && entry.values.isEmpty())) {
                throw ValueDecoder.parseFailure(response, "a row has no key, no term or no value");
            }
            K key = bucket.keys().decode(entry.key, "");
            rows.add(new Row<>(
                    new ListedKey<>(key, entry.sort), entry.term, hasValues ? entry.resolve(key, bucket) : null));
        });
        return new RowPage<>(rows, next);
    }

    /** The members of an item or a row; absent ones are empty. */
    private static final class Entry<V> {
        byte[] key = {};
        byte[] sort = {};
        Json term = Json.missing();
        String context = "";
        String etag = "";
        List<Sibling<V>> values = List.of();

        Entry(JsonReader reader, Codec<V> codec) {
            for (String name = reader.firstName(); name != null; name = reader.nextName()) {
                switch (name) {
                    case "key", "keyBase64" -> key = bytes(name, reader);
                    case "sort", "sortBase64" -> sort = bytes(name, reader);
                    case "term" -> term = reader.value();
                    case "context" -> context = reader.value().text("");
                    case "etag" -> etag = reader.value().text("");
                    case "siblings" -> values = JsonSibling.decodeAll(reader, codec);
                    default -> reader.value();
                }
            }
        }

        private static byte[] bytes(String name, JsonReader reader) {
            String text = reader.value().text("");
            return name.endsWith("Base64") ? Base64.getDecoder().decode(text) : text.getBytes(StandardCharsets.UTF_8);
        }

        <S> Item<S, V> resolve(S name, AsyncBucket<?, V> bucket) {
            Siblings<V> siblings = new Siblings<>(values, new Context(context), etag);
            boolean unresolved = siblings.isConflict() && bucket.policy().resolver() == null;
            return new Item<>(
                    name, siblings, unresolved ? null : bucket.resolve(siblings).orElseThrow());
        }
    }

    /** Returns the elements of all pages. Only a page without a cursor ends the stream; an empty page does not. */
    static <Q, P, T> Stream<T> stream(
            Q query,
            Function<String, Q> withCursor,
            Function<Q, P> fetch,
            Function<P, List<T>> elements,
            Function<P, Optional<String>> nextCursor) {
        Spliterator<T> spliterator =
                new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL) {
                    private Iterator<T> current = Collections.emptyIterator();
                    private @Nullable Q remaining = query;

                    @Override
                    public boolean tryAdvance(Consumer<? super T> action) {
                        while (!current.hasNext()) {
                            if (remaining == null) {
                                return false;
                            }
                            P page = fetch.apply(remaining);
                            current = elements.apply(page).iterator();
                            remaining = nextCursor.apply(page).map(withCursor).orElse(null);
                        }
                        action.accept(current.next());
                        return true;
                    }
                };
        return StreamSupport.stream(spliterator, false);
    }
}
