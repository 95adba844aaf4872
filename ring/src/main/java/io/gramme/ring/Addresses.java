package io.gramme.ring;

import java.util.stream.Stream;

/**
 * A node's listening addresses, each as {@code host:port} of at most 261 bytes. The ring records them as of the node's
 * last change, so they may be stale; gossip carries the current ones.
 *
 * @param data the HTTP address for clients
 * @param admin the address for administration and metrics
 * @param peer the TCP and UDP address for other nodes
 */
public record Addresses(String data, String admin, String peer) {
    public static final int MAX_LENGTH = 261;

    public Addresses {
        Stream.of(data, admin, peer).forEach(address -> PrintableText.check("address", address, MAX_LENGTH));
    }
}
