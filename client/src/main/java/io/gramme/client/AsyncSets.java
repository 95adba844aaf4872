package io.gramme.client;

import static java.util.Objects.requireNonNull;

import io.gramme.client.json.Json;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Asynchronous access to {@link Sets}. Futures complete and application code runs as for an {@link AsyncBucket}.
 * Patches that are in flight together may be applied in any order. Immutable and thread-safe.
 *
 * @param <K> the key type, or the sort key type for items
 * @param <E> the element type
 */
public final class AsyncSets<K, E> {
    private final AsyncDocuments<K, byte[]> documents;
    private final Codec<E> codec;

    /** @param codec a JSON codec for one element */
    AsyncSets(AsyncDocuments<K, byte[]> documents, Codec<E> codec) {
        this.documents = documents;
        this.codec = codec;
    }

    AsyncDocuments<K, byte[]> documents() {
        return documents;
    }

    AsyncSets<K, E> on(Executor executor) {
        return new AsyncSets<>(documents.on(executor), codec);
    }

    AsyncSets<K, E> in(Session session) {
        return new AsyncSets<>(documents.in(session), codec);
    }

    CallerThread newCallerThread() {
        return documents.newCallerThread();
    }

    /** See {@link Sets#items}. */
    public <S> AsyncSets<S, E> items(K key, Codec<S> sortCodec) {
        return new AsyncSets<>(documents.items(key, sortCodec), codec);
    }

    /** Calls {@link #addAll(Object, Collection, WriteOptions)} for one element, with the bucket's default settings. */
    public CompletableFuture<WriteResult> add(K key, E element) {
        return addAll(key, Collections.singleton(element));
    }

    /** Calls {@link #addAll(Object, Collection, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> addAll(K key, Collection<? extends E> elements) {
        return addAll(key, elements, WriteOptions.defaults());
    }

    /** See {@link Sets#addAll(Object, Collection, WriteOptions)}. */
    public CompletableFuture<WriteResult> addAll(K key, Collection<? extends E> elements, WriteOptions options) {
        return send(key, Patch.addAll("", requireElements(elements)), options);
    }

    /**
     * Calls {@link #removeAll(Object, Collection, WriteOptions)} for one element, with the bucket's default settings.
     */
    public CompletableFuture<WriteResult> remove(K key, E element) {
        return removeAll(key, Collections.singleton(element));
    }

    /** Calls {@link #removeAll(Object, Collection, WriteOptions)} with the bucket's default settings. */
    public CompletableFuture<WriteResult> removeAll(K key, Collection<? extends E> elements) {
        return removeAll(key, elements, WriteOptions.defaults());
    }

    /** See {@link Sets#removeAll(Object, Collection, WriteOptions)}. */
    public CompletableFuture<WriteResult> removeAll(K key, Collection<? extends E> elements, WriteOptions options) {
        return send(key, Patch.removeAll("", requireElements(elements)), options);
    }

    /** Calls {@link #get(Object, ReadOptions)} with the bucket's default settings. */
    public CompletableFuture<Set<E>> get(K key) {
        return get(key, ReadOptions.defaults());
    }

    /** See {@link Sets#get(Object, ReadOptions)}. */
    public CompletableFuture<Set<E>> get(K key, ReadOptions options) {
        return documents.bucket().read(key, options, (siblings, response) -> parseElements(response));
    }

    /** See {@link Sets#delete(Object)}. */
    public CompletableFuture<WriteResult> delete(K key) {
        return documents.delete(key);
    }

    private CompletableFuture<WriteResult> send(K key, Patch patch, WriteOptions options) {
        return documents.send(key, encode(patch), Context.none(), options);
    }

    EncodedPatch encode(Patch patch) {
        return PatchBuilder.encode(patch, JsonCodec.fieldEncoder(codec));
    }

    private static Collection<?> requireElements(Collection<?> elements) {
        requireNonNull(elements, "the elements are null")
                .forEach(element -> requireNonNull(element, "an element is null"));
        return elements;
    }

    private Set<E> parseElements(FinalResponse response) {
        if (response.isNotFound()) {
            return Set.of();
        }
        Json array;
        try {
            array = Json.of(response.raw().body());
        } catch (IOException notJson) {
            array = Json.missing();
        }
        if (!array.isArray()) {
            throw response.wrongType("a set");
        }
        Set<E> elements = new LinkedHashSet<>();
        array.items().forEach(element -> elements.add(codec.decode(element.raw(), "application/json")));
        return Collections.unmodifiableSet(elements);
    }
}
