package io.gramme.backup.store.s3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gramme.backup.store.S3Settings;
import java.net.URI;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The choice of the proxy. It opens no connection. */
class HttpsProxyTest {
    private static HttpsProxy proxyFor(String service, Map<String, String> environment) {
        return HttpsProxy.of(new S3Settings(null, null, null, false, environment), URI.create(service));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "https://s3.example.com|''|true",
                "http://s3.example.com|''|false",
                "https://s3.example.com|*|false",
                "https://S3.example.com|localhost, EXAMPLE.com|false",
                "https://s3.example.com|.example.com|false",
                "https://s3.example.com|*.example.com|false",
                "https://s3.example.com|ample.com,,s3|true",
                "https://s3.example.com|s3.example.com:443|false",
                "https://s3.example.com:9000|s3.example.com:443|true",
                "https://192.0.2.130|192.0.2.128/25|false",
                "https://192.0.2.127|192.0.2.128/25|true",
                "https://[::1]:9000|::1|false"
            })
    void appliesToHttpsServicesThatAreNotExempt(String service, String exempt, boolean applies) {
        assertThat(proxyFor(service, Map.of("HTTPS_PROXY", "proxy:3128", "NO_PROXY", exempt)) != null)
                .isEqualTo(applies);
        assertThat(proxyFor(service, Map.of("https_proxy", "proxy:3128", "no_proxy", exempt)) != null)
                .isEqualTo(applies);
    }

    @Test
    void prefersTheVariableInLowerCase() {
        assertThat(proxyFor("https://s3.example.com", Map.of("HTTPS_PROXY", "a:1", "https_proxy", "HTTP://b_2/")))
                .hasToString("the HTTPS_PROXY b_2:80");
    }

    @ParameterizedTest
    @ValueSource(strings = {"socks5://me:hunter2@proxy:1080", "https://me:hunter2@proxy", "http://me:hunter2"})
    void refusesOtherKindsOfProxyWithoutQuotingThem(String proxy) {
        assertThatThrownBy(() -> proxyFor("https://s3.example.com", Map.of("HTTPS_PROXY", proxy)))
                .hasMessageContainingAll("http://[USER:PASSWORD@]HOST:PORT", "add s3.example.com to NO_PROXY")
                .hasMessageNotContaining("hunter2");
    }
}
