package io.gramme.node.cluster.transport.vertx;

import io.netty.util.NetUtil;

/**
 * Checks that a peer's host is an IP literal. Vert.x would resolve anything else, such as the mistyped
 * {@code 10.0.0.300}, through the JDK, which blocks the event loop until DNS responds.
 */
final class IpAddresses {
    private IpAddresses() {}

    static boolean isValid(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }
}
