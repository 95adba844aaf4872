package io.gramme.common.stream;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An ordered list of header fields. Names are case-insensitive and may repeat. */
public final class Fields {
    private final List<String> namesAndValues;

    public Fields() {
        this(8);
    }

    Fields(int expectedFields) {
        namesAndValues = new ArrayList<>(2 * expectedFields);
    }

    public Fields add(String name, String value) {
        namesAndValues.add(name);
        namesAndValues.add(value);
        return this;
    }

    /** Compares from the end, because many names begin with {@code Gramme-}. Names are ASCII. */
    private static boolean isSameName(String name, String other) {
        if (name.length() != other.length()) {
            return false;
        }
        int last = name.length() - 1;
        while (last >= 0 && toLowerCase(name.charAt(last)) == toLowerCase(other.charAt(last))) {
            last--;
        }
        return last < 0;
    }

    private static int toLowerCase(char letter) {
        return letter >= 'A' && letter <= 'Z' ? letter | 0x20 : letter;
    }

    /** Replaces all fields with this name. */
    public Fields set(String name, String value) {
        for (int i = namesAndValues.size() - 2; i >= 0; i -= 2) {
            if (isSameName(namesAndValues.get(i), name)) {
                namesAndValues.subList(i, i + 2).clear();
            }
        }
        return add(name, value);
    }

    /** The first value of a name, or {@code null}. */
    public @Nullable String get(CharSequence name) {
        String target = name.toString();
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            if (isSameName(namesAndValues.get(i), target)) {
                return namesAndValues.get(i + 1);
            }
        }
        return null;
    }

    public void forEach(BiConsumer<String, String> action) {
        for (int i = 0; i < namesAndValues.size(); i += 2) {
            action.accept(namesAndValues.get(i), namesAndValues.get(i + 1));
        }
    }

    /** The name of the field at a zero-based position. */
    public String name(int index) {
        return namesAndValues.get(2 * index);
    }

    /** The value of the field at a zero-based position. */
    public String value(int index) {
        return namesAndValues.get(2 * index + 1);
    }

    public int size() {
        return namesAndValues.size() / 2;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Fields fields && namesAndValues.equals(fields.namesAndValues);
    }

    @Override
    public int hashCode() {
        return namesAndValues.hashCode();
    }

    @Override
    public String toString() {
        return namesAndValues.toString();
    }
}
