package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.client.json.JsonReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A sibling as it appears in a 300 response, a batch result, the page of a range or a change feed. */
final class JsonSibling {
    private Json tag = Json.missing();
    private Json contentType = Json.missing();
    private Json lastModified = Json.missing();
    private Json expires = Json.missing();
    private Json base64 = Json.missing();
    private Json inlineJson = Json.missing();
    private Json text = Json.missing();

    /** Consumes one sibling. */
    JsonSibling(JsonReader reader) {
        for (String name = reader.firstName(); name != null; name = reader.nextName()) {
            Json value = reader.value();
            switch (name) {
                case "tag" -> tag = value;
                case "contentType" -> contentType = value;
                case "lastModified" -> lastModified = value;
                case "expires" -> expires = value;
                case "base64", "valueBase64" -> base64 = value;
                case "value" -> inlineJson = value;
                case "text" -> text = value;
                default -> {}
            }
        }
    }

    /** Consumes and decodes an array of siblings. */
    static <V> List<Sibling<V>> decodeAll(JsonReader reader, Codec<V> codec) {
        List<Sibling<V>> siblings = new ArrayList<>(1);
        for (boolean more = reader.firstElement(); more; more = reader.nextElement()) {
            siblings.add(new JsonSibling(reader).decode(codec));
        }
        return siblings;
    }

    <V> Sibling<V> decode(Codec<V> codec) {
        String type = contentType.text("");
        return new Sibling<>(
                codec.decode(bytes(), type),
                tag.text(""),
                type,
                ValueDecoder.parseInstant(lastModified.text("")),
                ValueDecoder.expiryExtras(expires.text("")));
    }

    /** Returns the stored bytes. JSON may be inline; if it spans lines, Base64 is included too. */
    byte[] bytes() {
        if (!base64.isMissing()) {
            return Base64.getDecoder().decode(base64.text(""));
        }
        return inlineJson.isMissing() ? text.text("").getBytes(StandardCharsets.UTF_8) : inlineJson.raw();
    }
}
