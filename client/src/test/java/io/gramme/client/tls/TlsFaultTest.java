package io.gramme.client.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ConnectException;
import java.security.cert.CertificateExpiredException;
import java.util.Map;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Translates the handshake errors of the JDK and Netty into readable descriptions. */
class TlsFaultTest {
    @Test
    void serverAlertsReferToTheClientCertificate() {
        Map.of(
                        "certificate_required", TlsFault.CERTIFICATE_WANTED,
                        "bad_certificate", TlsFault.CERTIFICATE_REFUSED,
                        "unknown_ca", TlsFault.CERTIFICATE_REFUSED,
                        "certificate_expired", TlsFault.CERTIFICATE_ENDED)
                .forEach((alert, fault) -> {
                    IOException thrown = new SSLHandshakeException("Received fatal alert: " + alert);
                    assertThat(TlsFault.of(new IOException("broken", thrown))).contains(fault);
                    assertThat(fault.isOfClient()).isTrue();
                });
    }

    @Test
    void prefersTheCauseToTheWrappingException() {
        SSLException thrown = new SSLException("PKIX path validation failed: validity check failed");
        thrown.initCause(new CertificateExpiredException("NotAfter: ..."));
        assertThat(TlsFault.of(thrown)).contains(TlsFault.EXPIRED);
        assertThat(TlsFault.of(new SSLHandshakeException("Remote host terminated the handshake")))
                .contains(TlsFault.NO_HANDSHAKE);
        assertThat(TlsFault.of(new SSLException("something new"))).contains(TlsFault.OTHER);
        assertThat(TlsFault.of(new ConnectException("Connection refused"))).isEmpty();
    }

    @Test
    void recognizesAFaultByItsDescriptionInALongerMessage() {
        assertThat(TlsFault.told("https://10.0.0.1:7070: " + TlsFault.OTHER_NAME.words() + " [request -]"))
                .isEqualTo(TlsFault.OTHER_NAME);
        assertThat(TlsFault.told("Connection refused")).isNull();
    }
}
