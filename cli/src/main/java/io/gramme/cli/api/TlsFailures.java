package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.client.tls.TlsFault;
import java.net.URI;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Converts TLS errors into command failures with a remedy. */
final class TlsFailures {
    /** The remedy for a missing client certificate. */
    static final String CERTIFICATE_REMEDY =
            "pass --cert FILE --key FILE; create them with gramme cert client NAME on the machine with the CA";

    private TlsFailures() {}

    static CommandFailure failure(URI baseUri, SSLException e) {
        TlsFault fault = TlsFault.of(e).orElse(TlsFault.OTHER);
        return failure(baseUri, fault, fault == TlsFault.OTHER ? ": " + e.getMessage() : "");
    }

    /** @param detail text to append to the fault's description; may be empty */
    static CommandFailure failure(URI baseUri, TlsFault fault, String detail) {
        int exitCode = fault.isOfClient() ? ExitCodes.AUTH : ExitCodes.UNAVAILABLE;
        return new HandshakeFailure(
                fault, exitCode, NodeHttp.origin(baseUri) + ": " + fault.words() + detail, remedy(baseUri, fault));
    }

    /** Whether the error occurred before the node could have processed the request. */
    static boolean occurredBeforeRequest(SSLException e) {
        return e instanceof SSLHandshakeException
                || TlsFault.of(e).filter(fault -> fault != TlsFault.OTHER).isPresent();
    }

    private static @Nullable String remedy(URI baseUri, TlsFault fault) {
        return switch (fault) {
            case UNKNOWN_AUTHORITY ->
                "pass the cluster's CA (ca.crt from gramme init) with --ca FILE, or save it: gramme"
                        + " profile set NAME ca=FILE";
            case OTHER_NAME ->
                "use a host name that the certificate lists; on the node, check with gramme cert show node.crt";
            case EXPIRED -> "run gramme cert renew on the machine with the CA, then copy the new file to the node";
            case CERTIFICATE_WANTED, CERTIFICATE_REFUSED -> CERTIFICATE_REMEDY;
            case CERTIFICATE_ENDED -> "run gramme cert renew FILE on the machine with the CA";
            case NO_TLS, NO_HANDSHAKE -> "-e http://" + baseUri.getRawAuthority();
            case NOT_YET_VALID, OTHER -> null;
        };
    }
}
