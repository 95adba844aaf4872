package io.gramme.spring.boot;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties for the client, caches and sessions.
 *
 * @param endpoints Data addresses of two or three nodes; the client discovers the others. Defaults to the address of
 *     `gramme local up`.
 * @param token Access token, sent as a bearer token with every request.
 * @param tokenFile File that contains the access token. Used if the token is not set directly.
 * @param ca PEM file with the certificate authority of the nodes' certificates. Defaults to the JVM's trust store.
 * @param cert PEM file with the client certificate, for nodes that require one.
 * @param key PEM file with the private key of the client certificate. Defaults to the certificate's file.
 * @param requestTimeout Timeout of a whole request, including retries and backoff. Defaults to 2 s.
 * @param attemptTimeout Time to wait for a node before starting a parallel attempt on another node. Defaults to 1 s.
 * @param maxAttempts Maximum number of attempts per request, from 1 to 10. Defaults to 8.
 * @param maxInFlightPerNode Maximum number of requests in flight to one node; further requests are queued. Defaults to
 *     256.
 * @param maxPending Maximum number of unfinished requests; further requests fail immediately. Defaults to 4096.
 * @param hedging Whether a late request is also sent to another node. Enabled by default.
 * @param cache Settings for Spring's cache abstraction.
 * @param session Settings for Spring Session.
 */
@ConfigurationProperties("gramme")
public record GrammeProperties(
        @DefaultValue("http://127.0.0.1:7070") List<String> endpoints,
        @Nullable String token,
        @Nullable Path tokenFile,
        @Nullable Path ca,
        @Nullable Path cert,
        @Nullable Path key,
        @Nullable Duration requestTimeout,
        @Nullable Duration attemptTimeout,
        @Nullable Integer maxAttempts,
        @Nullable Integer maxInFlightPerNode,
        @Nullable Integer maxPending,
        @Nullable Boolean hedging,
        @DefaultValue Cache cache,
        @DefaultValue Session session) {

    /**
     * Cache settings.
     *
     * @param enabled Whether methods with @Cacheable store their values in Gramme.
     * @param bucketPrefix Prefix of the caches' bucket names.
     * @param timeToLive Time to live of cached values; 0 means no expiry.
     * @param caches Settings of individual caches, by name.
     */
    public record Cache(
            @DefaultValue("false") boolean enabled,
            @DefaultValue("cache.") String bucketPrefix,
            @DefaultValue("1h") Duration timeToLive,
            @DefaultValue Map<String, One> caches) {}

    /**
     * Settings of one cache.
     *
     * @param timeToLive Time to live of this cache's values; 0 means no expiry. Defaults to the setting for all caches.
     */
    public record One(@Nullable Duration timeToLive) {}

    /**
     * HTTP session settings.
     *
     * @param enabled Whether HTTP sessions are stored in Gramme.
     * @param bucket Bucket that stores the sessions.
     */
    public record Session(
            @DefaultValue("false") boolean enabled,
            @DefaultValue("sessions") String bucket) {}

    /** Omits the token, and the file names, which may have been set to a secret by mistake. */
    @Override
    public String toString() {
        String addresses = String.valueOf(endpoints).replaceAll("[^\\[,/]*@", "");
        return "GrammeProperties[endpoints=" + addresses + ", token=" + (token == null ? null : "***") + ", cache="
                + cache + ", session=" + session + "]";
    }
}
