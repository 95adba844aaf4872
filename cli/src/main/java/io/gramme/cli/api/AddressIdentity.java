package io.gramme.cli.api;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;

/** Recognizes an endpoint among a ring's addresses, although one of the two may be a name. Lookups block. */
final class AddressIdentity {
    private AddressIdentity() {}

    static boolean isAmong(List<URI> members, URI endpoint) {
        return members.contains(endpoint)
                || members.stream()
                        .anyMatch(member -> member.getPort() == endpoint.getPort() && areSame(endpoint, member));
    }

    /** A node that listens on all interfaces is also at the loopback address of its machine. */
    private static boolean areSame(URI endpoint, URI member) {
        List<InetAddress> theirs = resolve(member);
        return !Collections.disjoint(theirs, resolve(endpoint))
                || (isLoopback(endpoint) && theirs.stream().anyMatch(AddressIdentity::isOfThisMachine));
    }

    static boolean isLoopback(URI address) {
        return String.valueOf(address.getHost()).matches("localhost|127\\.[\\d.]+|\\[(::|(0:){7})1]");
    }

    private static boolean isOfThisMachine(InetAddress address) {
        try {
            return !address.isLoopbackAddress() && NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException e) {
            return false;
        }
    }

    private static List<InetAddress> resolve(URI address) {
        try {
            return List.of(InetAddress.getAllByName(address.getHost()));
        } catch (UnknownHostException e) {
            return List.of();
        }
    }
}
