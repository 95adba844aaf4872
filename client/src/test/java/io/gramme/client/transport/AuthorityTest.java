package io.gramme.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.client.GrammeClient;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorityTest {
    @ParameterizedTest
    @CsvSource({
        "http://gramme_n1:7070,gramme_n1,7070",
        "http://my_host,my_host,80",
        "https://db.example/x,db.example,443",
        "http://[::1]:7070,[::1],7070",
        "http://user:secret@db.example:7070,db.example,7070",
        "http://db.example:,db.example,80",
        "http://127.0.0.1:7070,127.0.0.1,7070"
    })
    void extractsAnyFormOfHostName(String address, String host, int port) {
        assertThat(Authority.of(URI.create(address))).isEqualTo(new Authority(host, port));
    }

    @Test
    void rejectsAnAddressWithoutAHost() {
        GrammeClient.Builder builder = GrammeClient.builder();
        builder.endpoint("http://gramme_n1:7070");
        for (String invalid : new String[] {"", "file:///x", "http:/x", "//db.example:7070"}) {
            assertThatThrownBy(() -> builder.endpoint(invalid))
                    .as(invalid)
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
