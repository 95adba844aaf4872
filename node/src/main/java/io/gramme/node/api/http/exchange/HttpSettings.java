package io.gramme.node.api.http.exchange;

import io.gramme.node.base.config.GrammeConfig;
import java.util.ArrayList;
import java.util.List;

/**
 * The configuration of the HTTP servers.
 *
 * @param clusterName the configured cluster name, for display
 * @param requestTimeoutMillis the timeout of a request that specifies none
 * @param maxValueBytes the maximum value size for buckets without their own limit; at most 8 MiB
 * @param version the software version, for {@code /version}
 * @param allowedOrigins the origins that may call the ports from a browser, or {@code *}; empty for none
 * @param hostNames the hosts in this node's own addresses
 * @param scheme {@code http} or {@code https}, for the URLs of the members' data ports
 */
public record HttpSettings(
        String clusterName,
        int requestTimeoutMillis,
        int maxValueBytes,
        String version,
        List<String> allowedOrigins,
        List<String> hostNames,
        String scheme) {
    public HttpSettings {
        allowedOrigins = List.copyOf(allowedOrigins);
        hostNames = List.copyOf(hostNames);
    }

    /** Creates the settings of a node without TLS. */
    public HttpSettings(
            String clusterName,
            int requestTimeoutMillis,
            int maxValueBytes,
            String version,
            List<String> allowedOrigins) {
        this(clusterName, requestTimeoutMillis, maxValueBytes, version, allowedOrigins, List.of(), "http");
    }

    public static HttpSettings of(GrammeConfig config, String version) {
        GrammeConfig.Listen listen = config.listen();
        List<String> hostNames = new ArrayList<>(List.of(
                listen.data().host(), listen.admin().host(), listen.peer().host()));
        listen.advertise().ifPresent(hostNames::add);
        return new HttpSettings(
                config.cluster().name(),
                (int) config.timeouts().request().toMillis(),
                (int) config.limits().maxValueBytes(),
                version,
                listen.allowedOrigins(),
                hostNames,
                config.tls().isOn() ? "https" : "http");
    }

    /** The absolute limit on value size, regardless of bucket settings. */
    public static final int VALUE_LIMIT_BYTES = 8 << 20;
    /** The connection is closed without reading the rest of a body that exceeds this size. */
    static final long MAX_DISCARD_BYTES = 64L << 20;
    /** The maximum length of the request line. Percent-encoding can triple a key's length. */
    public static final int MAX_LINE_BYTES = 16 << 10;
    /** The maximum size of the request headers: a 4 KiB context, metadata, and headers added by proxies. */
    public static final int MAX_HEADER_BYTES = 64 << 10;
    /** The longest timeout that a request may specify. */
    public static final int MAX_TIMEOUT_MILLIS = 60_000;
}
