package io.gramme.cli.api;

import io.gramme.cli.command.CommandFailure;
import io.gramme.client.tls.TlsFault;
import java.io.Serial;
import org.jspecify.annotations.Nullable;

/** Thrown if an address accepts connections but the TLS handshake fails. */
public final class HandshakeFailure extends CommandFailure {
    @Serial
    private static final long serialVersionUID = 1;

    private final TlsFault fault;

    HandshakeFailure(TlsFault fault, int exitCode, String message, @Nullable String remedy) {
        super(exitCode, message, remedy);
        this.fault = fault;
    }

    public TlsFault fault() {
        return fault;
    }

    /** Whether one side rejected the other's certificate, which waiting does not change. */
    public boolean isCertificateRejection() {
        return fault != TlsFault.OTHER && fault != TlsFault.NO_HANDSHAKE && fault != TlsFault.NO_TLS;
    }
}
