package io.gramme.client.transport;

import io.gramme.common.stream.Fields;
import java.util.AbstractMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A map view of a response's headers by lower-case name. Lookups are linear, because there are few of them. */
final class ResponseHeaderMap extends AbstractMap<String, String> {
    private final Fields fields;

    ResponseHeaderMap(Fields fields) {
        this.fields = fields;
    }

    @Override
    public @Nullable String get(@Nullable Object name) {
        return name instanceof String text ? fields.get(text) : null;
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }

    @Override
    public Set<Map.Entry<String, String>> entrySet() {
        Map<String, String> headers = new LinkedHashMap<>();
        fields.forEach((name, value) -> headers.put(name.toLowerCase(Locale.ROOT), value));
        return headers.entrySet();
    }
}
