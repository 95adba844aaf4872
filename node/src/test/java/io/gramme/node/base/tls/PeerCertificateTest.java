package io.gramme.node.base.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.cert.X509Certificate;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PeerCertificateTest {
    /** Signatures differ in length, and with them the outermost length. */
    @Test
    void isWellFormedSignedByItsOwnKeyAndNeverTheSame() throws Exception {
        Set<String> fingerprints = new HashSet<>();
        for (int i = 0; i < 50; i++) {
            X509Certificate certificate = PeerCertificate.generate().certificate();
            certificate.verify(certificate.getPublicKey());
            certificate.checkValidity();
            assertThat(certificate.getSubjectX500Principal()).hasToString("CN=gramme peer");
            fingerprints.add(java.util.HexFormat.of().formatHex(PeerCertificate.fingerprint(certificate)));
        }
        assertThat(fingerprints).hasSize(50);
    }
}
