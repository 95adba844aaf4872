package io.gramme.gossip;

/**
 * A network address. The host is an IP literal or a DNS name; this package never resolves it.
 *
 * @param host 1 to 253 bytes
 * @param port 1 to 65535
 */
public record Address(String host, int port) {
    public Address {
        Bounds.require(!host.isEmpty(), "the host must not be empty");
        Bounds.requireText(host, Bounds.MAX_HOST_BYTES, "host");
        Bounds.require(port > 0 && port <= 0xffff, "port " + port + " is not in 1..65535");
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }
}
