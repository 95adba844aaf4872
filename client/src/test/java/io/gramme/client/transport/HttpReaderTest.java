package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class HttpReaderTest {
    /** A node streams a key listing with one chunk per key. */
    @Test
    void aResponseMayHaveAnyNumberOfChunks() throws Exception {
        int chunks = 100_000;
        String response =
                "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n" + "1\r\nx\r\n".repeat(chunks) + "0\r\n\r\n";
        HttpReader reader = new HttpReader(new ByteArrayInputStream(response.getBytes(StandardCharsets.US_ASCII)));
        assertThat(reader.readResponse("GET").body()).hasSize(chunks);
    }

    @Test
    void extraBytesAfterAResponsePreventReuse() throws Exception {
        String twoResponses = "HTTP/1.1 204 No Content\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 1\r\n\r\nx";
        HttpReader reader = new HttpReader(new ByteArrayInputStream(twoResponses.getBytes(StandardCharsets.US_ASCII)));
        assertThat(reader.readResponse("PUT").status()).isEqualTo(204);
        assertThat(reader.isReusable()).isFalse();
    }
}
