package io.gramme.node.api.http.exchange;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;

/** The form of stored values within a JSON response, which the parameter {@code encoding} selects. */
public enum ValueEncoding {
    /** Inline JSON, text or Base64, depending on the value. */
    AUTO,
    /** Always the exact bytes, in the member {@code base64}. */
    BASE64;

    static ValueEncoding of(Query query) {
        return query.selects("encoding", "auto", "base64") ? BASE64 : AUTO;
    }

    public void write(JsonGenerator out, String contentType, byte[] bytes) throws IOException {
        if (this == BASE64) {
            Json.writeBase64(out, "base64", bytes);
        } else {
            Json.writeValue(out, contentType, bytes);
        }
    }

    /** Returns the parameter for the link to a next page, followed by an ampersand; empty for the default. */
    public String linkParameter() {
        return this == BASE64 ? "encoding=base64&" : "";
    }
}
