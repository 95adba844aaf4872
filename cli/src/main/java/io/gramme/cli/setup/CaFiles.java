package io.gramme.cli.setup;

import io.gramme.cli.certificates.CertificateAuthority;
import io.gramme.cli.certificates.IssuedCertificate;
import io.gramme.cli.certificates.Keys;
import io.gramme.cli.certificates.Kind;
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
    static final String CERTIFICATE = "ca.crt";
    static final String KEY = "ca.key";

    private CaFiles() {}

    /** Reads the CA that owns the key. The certificate file may also list other CAs that clients should trust. */
    static IssuedCertificate read(Path dir) throws IOException {
        List<X509Certificate> trusted = PemFile.read(dir.resolve(CERTIFICATE)).certificates();
        PrivateKey key = PemFile.read(dir.resolve(KEY)).key();
        X509Certificate own = trusted.stream()
                .filter(certificate -> Keys.isPair(key, certificate.getPublicKey()))
                .findFirst()
                .orElseThrow(() -> new CommandFailure(
                        ExitCodes.ERROR,
                        dir.resolve(CERTIFICATE) + " does not contain the certificate of " + KEY,
                        "append the certificate of that CA to the file; nodes and clients have a copy"));
        return new IssuedCertificate(own, key);
    }

    /** Reads a CA that is about to sign a certificate, which is useless once the CA has expired. */
    static IssuedCertificate readValid(Path dir) throws IOException {
        IssuedCertificate authority = read(dir);
        Instant end = authority.certificate().getNotAfter().toInstant();
        if (end.isBefore(Instant.now())) {
            throw new CommandFailure(ExitCodes.ERROR, "the CA expired at " + end, renewal(dir));
        }
        return authority;
    }

    /** Explains how to renew the CA. */
    static String renewal(Path dir) {
        return "renew the CA with gramme cert renew " + dir.resolve(CERTIFICATE) + " --dir " + dir
                + ", and give the new " + CERTIFICATE + " to the clients";
    }

    /** Returns the CA that {@code gramme cert authority} created in the directory, or else a new one. */
    static CertificateAuthority readOrCreate(Path dir, String name) throws IOException {
        Instant now = Instant.now();
        return Files.exists(dir.resolve(KEY))
                ? new CertificateAuthority(readValid(dir), now)
                : CertificateAuthority.create("Gramme " + name, Kind.AUTHORITY.days(), now);
    }

    static void write(Path dir, IssuedCertificate authority) throws IOException {
        PrivateFiles.write(dir.resolve(KEY), Pem.text(authority.key()));
        PrivateFiles.publish(dir.resolve(CERTIFICATE), Pem.text(authority.certificate()));
    }
}
