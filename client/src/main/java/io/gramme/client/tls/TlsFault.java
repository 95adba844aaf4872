package io.gramme.client.tls;

import static java.util.Map.entry;

import java.io.EOFException;
import java.io.InterruptedIOException;
import java.net.SocketException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** The reasons that a TLS handshake can fail, with user-facing descriptions. */
public enum TlsFault {
    UNKNOWN_AUTHORITY("its certificate was issued by an untrusted certificate authority"),
    OTHER_NAME("its certificate does not match this host name"),
    EXPIRED("its certificate has expired"),
    NOT_YET_VALID("its certificate is not valid yet: check the clocks"),
    NO_TLS("it does not use TLS: use http://"),
    NO_HANDSHAKE("it closed the connection during the TLS handshake: if it does not use TLS, use http://"),
    CERTIFICATE_WANTED("it requires a client certificate, but none was presented"),
    CERTIFICATE_REFUSED("it does not trust the client certificate"),
    CERTIFICATE_ENDED("the client certificate has expired"),
    OTHER("the TLS connection failed");

    private static final int MAX_CAUSE_DEPTH = 12;

    private static final List<Map.Entry<String, TlsFault>> MESSAGE_PATTERNS = List.of(
            entry("unable to find valid certification path", UNKNOWN_AUTHORITY),
            entry("path does not chain with any of the trust anchors", UNKNOWN_AUTHORITY),
            entry("no trusted certificate found", UNKNOWN_AUTHORITY),
            entry("no name matching", OTHER_NAME),
            entry("no subject alternative", OTHER_NAME),
            entry("unrecognized ssl message", NO_TLS),
            entry("not an ssl/tls record", NO_TLS),
            entry("terminated the handshake", NO_HANDSHAKE),
            entry("alert: certificate_required", CERTIFICATE_WANTED),
            entry("alert: bad_certificate", CERTIFICATE_REFUSED),
            entry("alert: certificate_unknown", CERTIFICATE_REFUSED),
            entry("alert: certificate_expired", CERTIFICATE_ENDED),
            entry("alert: unknown_ca", CERTIFICATE_REFUSED));

    private final String description;

    TlsFault(String description) {
        this.description = description;
    }

    public String words() {
        return description;
    }

    /** Whether the fault concerns the client certificate. */
    public boolean isOfClient() {
        return this == CERTIFICATE_WANTED || this == CERTIFICATE_REFUSED || this == CERTIFICATE_ENDED;
    }

    /** Whether the peer has responded in the handshake, unlike one that has closed the connection or hung. */
    public static boolean isRejection(Throwable failure) {
        return of(failure).filter(fault -> fault != NO_HANDSHAKE).isPresent()
                && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSE_DEPTH)
                        .noneMatch(cause -> cause instanceof EOFException
                                || cause instanceof SocketException
                                || cause instanceof InterruptedIOException);
    }

    /** Returns the fault whose description the message contains, or {@code null}. Prefer {@link #of}. */
    public static @Nullable TlsFault told(String message) {
        for (TlsFault fault : values()) {
            if (fault != OTHER && message.contains(fault.description)) {
                return fault;
            }
        }
        return null;
    }

    /** Classifies a failure; returns empty if it is unrelated to TLS. */
    public static Optional<TlsFault> of(Throwable failure) {
        Throwable cause = failure;
        boolean isTls = false;
        for (int i = 0; cause != null && i < MAX_CAUSE_DEPTH; i++) {
            isTls |= cause instanceof SSLException;
            TlsFault fault = classify(cause);
            if (fault != null) {
                return Optional.of(fault);
            }
            cause = cause.getCause();
        }
        return isTls ? Optional.of(OTHER) : Optional.empty();
    }

    private static @Nullable TlsFault classify(Throwable cause) {
        if (cause instanceof CertificateExpiredException) {
            return EXPIRED;
        }
        if (cause instanceof CertificateNotYetValidException) {
            return NOT_YET_VALID;
        }
        // Neither the JDK nor Netty has exception types for the other faults, so match on the message.
        String message = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        for (Map.Entry<String, TlsFault> pattern : MESSAGE_PATTERNS) {
            if (message.contains(pattern.getKey())) {
                return pattern.getValue();
            }
        }
        return null;
    }
}
