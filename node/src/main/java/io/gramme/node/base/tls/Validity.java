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
public record Validity(String name, Instant begin, Instant end) {
    /** How long before a certificate expires the warnings begin. Automatic issuers renew earlier than this. */
    private static final Duration SOON = Duration.ofDays(14);
    /** A short-lived certificate warns in the last quarter of its validity; renewal usually leaves a third. */
    private static final int SOON_PART = 4;

    public static Validity of(String name, X509Certificate certificate) {
        return new Validity(
                name,
                certificate.getNotBefore().toInstant(),
                certificate.getNotAfter().toInstant());
    }

    public boolean includes(Instant now) {
        return !begin.isAfter(now) && !end.isBefore(now);
    }

    /** The time from which the node warns that the certificate is about to expire. */
    public Instant ending() {
        Duration part = Duration.between(begin, end).dividedBy(SOON_PART);
        return end.minus(part.compareTo(SOON) < 0 ? part : SOON);
    }

    /** Describes the problem and its remedy if the certificate has expired, expires soon or is not yet valid. */
    public Optional<String> warning(Instant now) {
        if (end.isBefore(now)) {
            return Optional.of(name + " expired at " + end + "; renew it");
        }
        if (begin.isAfter(now)) {
            return Optional.of(name + " is not valid before " + begin + "; check this machine's clock");
        }
        return ending().isBefore(now)
                ? Optional.of(name + " expires at " + end + "; renew it, and the node will reload it automatically")
                : Optional.empty();
    }
}
