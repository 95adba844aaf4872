package io.gramme.cli.data;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Takes valid JSON apart as text, so that numbers keep their digits. */
public final class JsonText {
    private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?([eE][+-]?\\d+)?");
    private static final JsonFactory FACTORY = JsonFactory.builder()
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
            .build();

    private JsonText() {}

    static boolean isValid(String text) {
        try (JsonParser in = FACTORY.createParser(text)) {
            return in.nextToken() != null && !readValue(in, text).isEmpty() && in.nextToken() == null;
        } catch (IOException invalid) {
            return false;
        }
    }

    /** Removes whitespace and needless escapes. */
    public static String compact(String json) {
        boolean inString = false;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            inString ^= c == '"';
            if (c == '\\' || (c <= ' ' && !inString)) {
                return rewrite(json);
            }
        }
        return json;
    }

    private static String rewrite(String json) {
        StringWriter compact = new StringWriter(json.length());
        try (JsonParser in = FACTORY.createParser(json);
                JsonGenerator out = FACTORY.createGenerator(compact)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token.isNumeric()) {
                    out.writeNumber(in.getText());
                } else {
                    out.copyCurrentEvent(in);
                }
            }
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid);
        }
        return compact.toString();
    }

    public static boolean isNumber(String text) {
        int digits = 0;
        while (digits < text.length() && text.charAt(digits) >= '0' && text.charAt(digits) <= '9') {
            digits++;
        }
        boolean isWhole = digits > 0 && digits == text.length() && text.charAt(0) != '0';
        return isWhole || (startsLikeNumber(text) && NUMBER.matcher(text).matches());
    }

    /** A cheap test that spares most text a regular expression. */
    public static boolean startsLikeNumber(String text) {
        return !text.isEmpty() && (text.charAt(0) == '-' || (text.charAt(0) >= '0' && text.charAt(0) <= '9'));
    }

    public static String quote(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\') {
                return '"' + new String(JsonStringEncoder.getInstance().quoteAsString(text)) + '"';
            }
        }
        return '"' + text + '"';
    }

    /** The content of a string, or any other value unchanged. */
    public static String unquote(String json) {
        if (!json.startsWith("\"")) {
            return json;
        }
        try (JsonParser in = FACTORY.createParser(json)) {
            return in.nextTextValue();
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    /** Visits the members of an object, or the elements of an array with their positions as names. */
    public static void forEach(String json, BiConsumer<String, String> visitor) {
        try (JsonParser in = FACTORY.createParser(json)) {
            boolean isContainer = in.nextToken().isStructStart();
            for (int position = 0; isContainer && !in.nextValue().isStructEnd(); position++) {
                visitor.accept(
                        json.startsWith("{") ? in.currentName() : Integer.toString(position), readValue(in, json));
            }
        } catch (IOException invalid) {
            throw new UncheckedIOException(invalid);
        }
    }

    private static String readValue(JsonParser in, String json) throws IOException {
        if (in.currentToken() != JsonToken.VALUE_STRING && in.currentToken().isScalarValue()) {
            return in.getText();
        }
        int start = (int) in.currentTokenLocation().getCharOffset();
        in.skipChildren().finishToken();
        return json.substring(start, (int) in.currentLocation().getCharOffset());
    }

    /** The members of an object; none for any other value. */
    public static Map<String, String> members(String json) {
        Map<String, String> members = new LinkedHashMap<>();
        if (json.startsWith("{")) {
            forEach(json, members::put);
        }
        return members;
    }

    /** The value at a JSON Pointer, or {@code null} if there is none. */
    public static @Nullable String at(String json, String pointer) {
        String value = json;
        for (JsonPointer rest = JsonPointer.compile(pointer); value != null && !rest.matches(); rest = rest.tail()) {
            String step = rest.getMatchingProperty();
            Map<String, String> match = new LinkedHashMap<>();
            forEach(value, (name, member) -> {
                if (name.equals(step)) {
                    match.put(name, member);
                }
            });
            value = match.get(step);
        }
        return value;
    }

    /** The JSON Pointer of a top-level field. */
    public static String pointerTo(String name) {
        return "/" + name.replace("~", "~0").replace("/", "~1");
    }
}
