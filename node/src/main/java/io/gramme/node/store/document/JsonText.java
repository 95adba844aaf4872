package io.gramme.node.store.document;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * The canonical text of JSON values: no whitespace, one spelling for each string, and numbers with the digits that the
 * client sent. Equal scalars therefore have equal text.
 */
final class JsonText {
    /** Field names are users' data, so they are not interned. */
    static final JsonFactory FACTORY = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
            .build();

    private static final String SHORT_ESCAPES = "\"\\\b\f\n\r\t";
    private static final String SHORT_ESCAPE_LETTERS = "\"\\bfnrt";
    private static final int MAX_EXCERPT_LENGTH = 120;
    /** Equal items up to this length share one string, which takes 48 bytes for 2 to 5 bytes of JSON. */
    private static final int MAX_SHARED_LENGTH = 4;

    private JsonText() {}

    /** Returns the value at the parser's current token, and leaves the parser at the value's last token. */
    static String read(JsonParser in) throws IOException {
        StringBuilder out = new StringBuilder();
        int depth = 0;
        boolean needsComma = false;
        for (JsonToken token = in.currentToken(); ; token = in.nextToken()) {
            if (needsComma && !token.isStructEnd()) {
                out.append(',');
            }
            switch (token) {
                case FIELD_NAME -> quote(in.getText(), out).append(':');
                case VALUE_STRING -> quote(in.getText(), out);
                default -> out.append(in.getText());
            }
            needsComma = token.isScalarValue() || token.isStructEnd();
            depth += token.isStructStart() ? 1 : token.isStructEnd() ? -1 : 0;
            if (depth == 0) {
                return out.toString();
            }
        }
    }

    /** Splits the canonical text of an array into that of its items. */
    static List<String> items(String array) {
        try (JsonParser in = FACTORY.createParser(array)) {
            List<String> items = new ArrayList<>();
            Map<String, String> shortItems = new HashMap<>();
            in.nextToken();
            while (in.nextToken() != JsonToken.END_ARRAY) {
                String item = read(in);
                items.add(item.length() <= MAX_SHARED_LENGTH ? shortItems.computeIfAbsent(item, same -> same) : item);
            }
            return items;
        } catch (IOException e) {
            throw new UncheckedIOException("a stored array is not valid JSON", e);
        }
    }

    /** Appends a JSON string. Unpaired surrogates are escaped, because UTF-8 cannot hold them. */
    static StringBuilder quote(String text, StringBuilder out) {
        out.append('"');
        int unescapedFrom = 0;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ' || c == '"' || c == '\\' || isUnpairedSurrogate(text, i)) {
                out.append(text, unescapedFrom, i).append('\\');
                int escapeIndex = SHORT_ESCAPES.indexOf(c);
                out.append(
                        escapeIndex >= 0
                                ? SHORT_ESCAPE_LETTERS.substring(escapeIndex, escapeIndex + 1)
                                : "u" + HexFormat.of().toHexDigits(c));
                unescapedFrom = i + 1;
            }
        }
        return (unescapedFrom == 0 ? out.append(text) : out.append(text, unescapedFrom, text.length())).append('"');
    }

    static boolean isUnpairedSurrogate(String text, int index) {
        char c = text.charAt(index);
        if (Character.isHighSurrogate(c)) {
            return index + 1 == text.length() || !Character.isLowSurrogate(text.charAt(index + 1));
        }
        return Character.isLowSurrogate(c) && (index == 0 || !Character.isHighSurrogate(text.charAt(index - 1)));
    }

    static boolean isNumber(String json) {
        char first = json.charAt(0);
        return first == '-' || (first >= '0' && first <= '9');
    }

    static boolean isInteger(String json) {
        return isNumber(json) && json.indexOf('.') < 0 && json.indexOf('e') < 0 && json.indexOf('E') < 0;
    }

    /** Names a path in a message: its JSON Pointer (RFC 6901) as a JSON string, or "the document". */
    static String describe(List<String> path) {
        if (path.isEmpty()) {
            return "the document";
        }
        StringBuilder pointer = new StringBuilder();
        path.forEach(name -> pointer.append('/').append(name.replace("~", "~0").replace("/", "~1")));
        return excerpt(pointer.toString());
    }

    /** Quotes a client's text for a message, shortened if necessary. */
    static String excerpt(String text) {
        return quote(shorten(text), new StringBuilder()).toString();
    }

    static String shorten(String text) {
        return text.length() > MAX_EXCERPT_LENGTH ? text.substring(0, MAX_EXCERPT_LENGTH) + "..." : text;
    }
}
