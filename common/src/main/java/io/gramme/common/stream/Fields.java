package io.gramme.common.stream;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** An ordered list of header fields. Names are case-insensitive and may repeat. */
public final class Fields {
    private final List<String> all;

    public Fields() {
        this(8);
    }

    Fields(int count) {
        all = new ArrayList<>(2 * count);
    }

    public Fields add(String name, String value) {
        all.add(name);
        all.add(value);
        return this;
    }

    /** Compares the last character first, because names of equal length usually differ there. */
    private static boolean isSame(String one, String other) {
        int last = one.length() - 1;
        return last == other.length() - 1
                && (last < 0 || (one.charAt(last) | 0x20) == (other.charAt(last) | 0x20))
                && one.equalsIgnoreCase(other);
    }

    /** Replaces all fields with this name. */
    public Fields set(String name, String value) {
        for (int i = all.size() - 2; i >= 0; i -= 2) {
            if (isSame(all.get(i), name)) {
                all.subList(i, i + 2).clear();
            }
        }
        return add(name, value);
    }

    /** The first value of a name, or {@code null}. */
    public @Nullable String get(CharSequence name) {
        String target = name.toString();
        for (int i = 0; i < all.size(); i += 2) {
            if (isSame(all.get(i), target)) {
                return all.get(i + 1);
            }
        }
        return null;
    }

    public void forEach(BiConsumer<String, String> each) {
        for (int i = 0; i < all.size(); i += 2) {
            each.accept(all.get(i), all.get(i + 1));
        }
    }

    /** The name of the field at a zero-based position. */
    public String name(int at) {
        return all.get(2 * at);
    }

    /** The value of the field at a zero-based position. */
    public String value(int at) {
        return all.get(2 * at + 1);
    }

    public int size() {
        return all.size() / 2;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Fields fields && all.equals(fields.all);
    }

    @Override
    public int hashCode() {
        return all.hashCode();
    }

    @Override
    public String toString() {
        return all.toString();
    }
}
