package io.gramme.node.base.tls;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The validity period of one certificate.
 *
 * @param name how messages refer to the certificate
 */
public record Validity(String name, Instant notBefore, Instant notAfter) {
    /** How long before a certificate expires the warnings begin. Automatic issuers renew earlier than this. */
    private static final Duration WARNING_PERIOD = Duration.ofDays(14);
    /** A short-lived certificate warns in the last quarter of its validity; renewal usually leaves a third. */
    private static final int WARNING_DIVISOR = 4;

    public static Validity of(String name, X509Certificate certificate) {
        return new Validity(
                name,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    public boolean includes(Instant now) {
        return !notBefore.isAfter(now) && !notAfter.isBefore(now);
    }

    /** The time from which the node warns that the certificate is about to expire. */
    public Instant warningStart() {
        Duration quarter = Duration.between(notBefore, notAfter).dividedBy(WARNING_DIVISOR);
        return notAfter.minus(quarter.compareTo(WARNING_PERIOD) < 0 ? quarter : WARNING_PERIOD);
    }

    /** Describes the problem and its remedy if the certificate has expired, expires soon or is not yet valid. */
    public Optional<String> warning(Instant now) {
        if (notAfter.isBefore(now)) {
            return Optional.of(name + " expired at " + notAfter + "; renew it");
        }
        if (notBefore.isAfter(now)) {
            return Optional.of(name + " is not valid before " + notBefore + "; check this machine's clock");
        }
        return warningStart().isBefore(now)
                ? Optional.of(
                        name + " expires at " + notAfter + "; renew it, and the node will reload it automatically")
                : Optional.empty();
    }
}
