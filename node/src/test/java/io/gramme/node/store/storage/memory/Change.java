package io.gramme.node.store.storage.memory;

import io.gramme.node.store.storage.KeySpace;
import io.gramme.node.store.storage.Storage.Entry;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** One change of the store: a record set, or removed where the entry is {@code null}. */
record Change(KeySpace space, Key key, @Nullable Entry entry) {}
