package io.gramme.node.transport.vertx;

import io.netty.util.NetUtil;

/**
 * What sockets may be given as a peer's host. Anything else, such as the mistyped {@code 10.0.0.300}, Vert.x would look up by the
 * JDK, which blocks the event loop for as long as DNS is silent.
 */
final class IpAddresses {
    private IpAddresses() {}

    static boolean isValid(String host) {
        return NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host);
    }
}
