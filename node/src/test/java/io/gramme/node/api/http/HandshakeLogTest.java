package io.gramme.node.api.http;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandshakeLogTest {
    /** The error messages of BoringSSL and of the JDK. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "error:100000f0:SSL routines:OPENSSL_internal:UNSUPPORTED_PROTOCOL",
                "The client supported protocol versions [TLSv1.1] are not accepted by server preferences [TLSv1.3, TLSv1.2]"
            })
    void reportsTheMinimumVersionForAnUnsupportedProtocol(String message) {
        assertThat(HandshakeLog.reason(new SSLHandshakeException(message))).contains("the minimum is 1.2");
    }

    @Test
    void reportsTheAlertWhenThePeerRejectsTheCertificate() {
        assertThat(HandshakeLog.reason(new SSLHandshakeException("Received fatal alert: certificate_unknown")))
                .startsWith("it rejected this node's certificate")
                .endsWith("certificate_unknown");
    }
}
