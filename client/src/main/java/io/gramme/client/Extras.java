package io.gramme.client;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Holds the additional fields of an SDK record. Applications do not need this type, because each record has accessors
 * for these fields. Immutable.
 *
 * <p>It lets later releases add fields without adding record components, which would break code that constructs or
 * deconstructs the record.
 */
public final class Extras {
    static final Extras NONE = new Extras(Map.of());

    private final Map<String, Object> fields;

    private Extras(Map<String, Object> fields) {
        this.fields = fields;
    }

    /** Returns a copy with the field set, or removed if the value is {@code null}. */
    Extras with(String name, @Nullable Object value) {
        if (value == null && !fields.containsKey(name)) {
            return this;
        }
        Map<String, Object> copy = new TreeMap<>(fields);
        if (value == null) {
            copy.remove(name);
        } else {
            copy.put(name, value);
        }
        return new Extras(copy);
    }

    <T> @Nullable T get(String name, Class<T> type) {
        return type.cast(fields.get(name));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Extras extras && fields.equals(extras.fields);
    }

    @Override
    public int hashCode() {
        return fields.hashCode();
    }

    @Override
    public String toString() {
        return fields.toString();
    }
}
