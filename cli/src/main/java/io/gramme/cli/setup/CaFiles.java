package io.gramme.cli.setup;

import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.CertificateKind;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.certificates.Keys;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.PrivateFiles;
import io.gramme.client.tls.PemFile;
import io.gramme.common.pem.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/** Reads and writes a certificate authority (CA) in a directory: its public certificate and private key. */
final class CaFiles {
    static final String CERTIFICATE_FILE = "ca.crt";
    static final String KEY_FILE = "ca.key";

    private CaFiles() {}

    /** Reads the CA that owns the key. The certificate file may also list other CAs that clients should trust. */
    static IssuedCertificate read(Path dir) throws IOException {
        List<X509Certificate> trusted =
                PemFile.read(dir.resolve(CERTIFICATE_FILE)).certificates();
        PrivateKey key = PemFile.read(dir.resolve(KEY_FILE)).key();
        X509Certificate caCertificate = trusted.stream()
                .filter(certificate -> Keys.isPair(key, certificate.getPublicKey()))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCodes.ERROR,
                        dir.resolve(CERTIFICATE_FILE) + " does not contain the certificate of " + KEY_FILE,
                        "append the certificate of that CA to the file; nodes and clients have a copy"));
        return new IssuedCertificate(caCertificate, key);
    }

    /** Reads a CA that is about to sign a certificate, which is useless once the CA has expired. */
    static IssuedCertificate readValid(Path dir) throws IOException {
        IssuedCertificate ca = read(dir);
        Instant expiry = ca.certificate().getNotAfter().toInstant();
        if (expiry.isBefore(Instant.now())) {
            throw new CommandFailure(ExitCodes.ERROR, "the CA expired at " + expiry, renewalAdvice(dir));
        }
        return ca;
    }

    /** Explains how to renew the CA. */
    static String renewalAdvice(Path dir) {
        return "renew the CA with gramme cert renew " + dir.resolve(CERTIFICATE_FILE) + " --dir " + dir
                + ", and give the new " + CERTIFICATE_FILE + " to the clients";
    }

    /** Returns the CA that {@code gramme cert authority} created in the directory, or else a new one. */
    static CertificateAuthority readOrCreate(Path dir, String name) throws IOException {
        Instant now = Instant.now();
        return Files.exists(dir.resolve(KEY_FILE))
                ? new CertificateAuthority(readValid(dir), now)
                : CertificateAuthority.create("Gramme " + name, CertificateKind.AUTHORITY.defaultDays(), now);
    }

    static void write(Path dir, IssuedCertificate ca) throws IOException {
        PrivateFiles.write(dir.resolve(KEY_FILE), Pem.format(ca.key()));
        PrivateFiles.writePublic(dir.resolve(CERTIFICATE_FILE), Pem.format(ca.certificate()));
    }
}
