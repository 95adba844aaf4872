package io.gramme.node.base.tls;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.JdkSSLEngineOptions;
import io.vertx.core.net.OpenSSLEngineOptions;
import io.vertx.core.net.SSLEngineOptions;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS implementation for all connections of this process: BoringSSL if its library loads, otherwise the JDK. The
 * system property {@value #PROPERTY} ({@code native} or {@code jdk}) overrides the choice.
 */
public enum TlsProvider {
    NATIVE,
    JDK;

    static final String PROPERTY = "gramme.tls.provider";
    private static final Logger LOG = LoggerFactory.getLogger("io.gramme.tls");

    /** Defers the choice to the first TLS connection, because loading the native library is slow. */
    private static final class LazyHolder {
        static final TlsProvider PROVIDER = choose();

        private LazyHolder() {}
    }

    /** Returns this process's provider, and logs it on the first call. */
    public static TlsProvider get() {
        return LazyHolder.PROVIDER;
    }

    /** Evaluates the system property. Unlike {@link #get}, it throws an ordinary exception if that is unusable. */
    public static TlsProvider configured() {
        return of(System.getProperty(PROPERTY), OpenSsl::isAvailable);
    }

    private static TlsProvider choose() {
        TlsProvider provider = configured();
        LOG.info("TLS is provided by {}", provider == NATIVE ? OpenSsl.versionString() : "the JDK");
        return provider;
    }

    /**
     * @param requested the value of the system property
     * @param nativeAvailable whether the native library loads
     */
    static TlsProvider of(@Nullable String requested, BooleanSupplier nativeAvailable) {
        if (requested == null) {
            return nativeAvailable.getAsBoolean() ? NATIVE : JDK;
        }
        if (requested.equals("jdk")) {
            return JDK;
        }
        if (!requested.equals("native")) {
            throw new IllegalArgumentException(PROPERTY + " is " + requested + "; it must be native or jdk");
        }
        if (!nativeAvailable.getAsBoolean()) {
            throw new IllegalStateException(
                    PROPERTY + " is native, but BoringSSL does not load on this machine; unset the property");
        }
        return NATIVE;
    }

    /** The equivalent Netty provider. */
    public SslProvider netty() {
        return this == NATIVE ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    /** The equivalent engine options for Vert.x servers and clients. */
    public SSLEngineOptions vertx() {
        return this == NATIVE ? new OpenSSLEngineOptions() : new JdkSSLEngineOptions();
    }
}
