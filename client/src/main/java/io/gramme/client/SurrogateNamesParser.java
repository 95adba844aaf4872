package io.gramme.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.ObjectReader;
import io.gramme.client.json.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses JSON with a lone surrogate in a field name. Every client can write one, also through Jackson, but Jackson
 * refuses to read it. Jackson therefore receives a placeholder, for which this parser reports the real name.
 */
final class SurrogateNamesParser extends JsonParserDelegate {
    private static final Pattern STRING = Pattern.compile("(\"(?:[^\"\\\\]++|\\\\.)*+\")(\\s*:)?");
    private static final Pattern ESCAPED_SURROGATE = Pattern.compile("\\\\u[dD][89a-fA-F]");

    private final Map<String, String> names;

    private SurrogateNamesParser(JsonParser parser, Map<String, String> names) {
        super(parser);
        this.names = names;
    }

    /** Returns {@code null} if no field name has an escaped surrogate. */
    static @Nullable JsonParser open(ObjectReader reader, byte[] json) throws IOException {
        Map<String, String> names = new HashMap<>();
        // A document does not contain its own hash.
        String prefix = UUID.nameUUIDFromBytes(json).toString();
        StringBuilder replaced = new StringBuilder();
        Matcher string = STRING.matcher(new String(json, ISO_8859_1));
        while (string.find()) {
            if (string.group(2) != null
                    && ESCAPED_SURROGATE.matcher(string.group(1)).find()) {
                String placeholder = prefix + names.size();
                names.put(
                        placeholder,
                        Json.of(string.group(1).getBytes(ISO_8859_1)).text(""));
                string.appendReplacement(replaced, '"' + placeholder + "\":");
            }
        }
        byte[] readable = string.appendTail(replaced).toString().getBytes(ISO_8859_1);
        return names.isEmpty() ? null : new SurrogateNamesParser(reader.createParser(readable), names);
    }

    @Override
    public @Nullable String currentName() throws IOException {
        String name = super.currentName();
        return names.getOrDefault(name, name);
    }

    @Override
    @Deprecated
    public @Nullable String getCurrentName() throws IOException {
        return currentName();
    }

    @Override
    public @Nullable String getText() throws IOException {
        String text = super.getText();
        return names.getOrDefault(text, text);
    }
}
