package io.gramme.cli.data;

import com.fasterxml.jackson.databind.JsonNode;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.transport.StoredJson;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A sibling decoded in the charset of its content type, with what is needed to store other text in the same form.
 *
 * @param contentType the content type; empty if there is none
 * @param text the text without its byte-order mark
 * @param hasBom whether the value starts with a byte-order mark
 */
record SiblingText(String contentType, String text, Charset charset, boolean hasBom) {
    private static final String BOM = "\ufeff";
    private static final Pattern CHARSET_PARAMETER = Pattern.compile("(?i);\\s*charset\\s*=\\s*\"?([^\\s\";]+)");
    private static final Pattern JSON_TYPE = Pattern.compile("(?i)[^;]*[/+]json\\s*(;.*)?");

    /** Decodes an entry of a siblings document; empty if it is binary or not valid in its charset. */
    static Optional<SiblingText> of(JsonNode sibling) {
        String contentType = sibling.path("contentType").asText(sibling.has("value") ? "application/json" : "");
        Matcher charsetMatcher = CHARSET_PARAMETER.matcher(contentType);
        boolean hasCharset = charsetMatcher.find();
        if (sibling.has("base64")
                && !hasCharset
                && !JSON_TYPE.matcher(contentType).matches()) {
            return Optional.empty();
        }
        byte[] bytes = StoredJson.bytes(sibling);
        try {
            Charset charset = hasCharset ? Charset.forName(charsetMatcher.group(1)) : StandardCharsets.UTF_8;
            if (charset.equals(StandardCharsets.UTF_16)) {
                boolean littleEndian = bytes.length > 1 && bytes[0] == (byte) 0xff && bytes[1] == (byte) 0xfe;
                charset = littleEndian ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE;
            }
            String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            boolean hasBom = text.startsWith(BOM);
            return charset.canEncode()
                    ? Optional.of(new SiblingText(contentType, hasBom ? text.substring(1) : text, charset, hasBom))
                    : Optional.empty();
        } catch (CharacterCodingException | IllegalArgumentException notText) {
            return Optional.empty();
        }
    }

    boolean isJson() {
        return JSON_TYPE.matcher(contentType).matches();
    }

    String lineEnding() {
        return text.contains("\r\n") ? "\r\n" : "\n";
    }

    /** Returns the text to edit: compact JSON is indented, and the last line is terminated. */
    String editable() {
        String formatted = isCompactJson() ? reformatJson(text, true) : text;
        return formatted.endsWith("\n") ? formatted : formatted + lineEnding();
    }

    /** Reverts the changes of {@link #editable} in the text that the user saved. */
    String restoreFormat(String saved) {
        if (isCompactJson()) {
            return reformatJson(saved, false)
                    + text.substring(text.stripTrailing().length());
        }
        return text.endsWith("\n") ? saved : saved.replaceFirst("\r?\n\\z", "");
    }

    private boolean isCompactJson() {
        return isJson() && reformatJson(text, false).equals(text.stripTrailing());
    }

    /** Replaces the whitespace between JSON tokens. Unlike a parser, this keeps all digits, escapes and members. */
    static String reformatJson(String json, boolean indented) {
        StringBuilder out = new StringBuilder();
        boolean inString = false;
        boolean escaped = false;
        int depth = 0;
        for (int i = 0; i < json.length(); i++) {
            char c = json.charAt(i);
            if (inString || c == '"') {
                inString = !inString || escaped || c != '"';
                escaped = !escaped && c == '\\';
                out.append(c);
            } else if (indented && (c == '{' || c == '[' || c == ',')) {
                depth += c == ',' ? 0 : 1;
                out.append(c).append('\n').append("  ".repeat(depth));
            } else if (indented && (c == '}' || c == ']')) {
                depth = Math.max(0, depth - 1);
                out.append('\n').append("  ".repeat(depth)).append(c);
            } else if (!Character.isWhitespace(c)) {
                out.append(c).append(indented && c == ':' ? " " : "");
            }
        }
        return out.toString();
    }

    /** Encodes other text like this sibling; fails if the charset lacks one of its characters. */
    byte[] encode(String newText) {
        if (!charset.newEncoder().canEncode(newText)) {
            throw new CommandFailure(
                    ExitCodes.ERROR,
                    "nothing was written: the text has characters that " + charset + ", the value's charset, lacks",
                    "remove them, or store the text with a UTF-8 content type with gramme put");
        }
        return (hasBom ? BOM + newText : newText).getBytes(charset);
    }
}
