package io.gramme.cli.api;

import org.jspecify.annotations.Nullable;

/** Builds a URL query string. The result is empty if no parameter was added. */
public final class QueryStringBuilder {
    private final StringBuilder text = new StringBuilder();

    /** Adds a parameter, unless its value is {@code null}. */
    public QueryStringBuilder add(String name, @Nullable Object value) {
        if (value != null) {
            text.append(text.isEmpty() ? '?' : '&')
                    .append(name)
                    .append('=')
                    .append(KeyName.percentEncode(value.toString()));
        }
        return this;
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
