package io.gramme.cli.api;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.List;
import java.util.stream.Stream;

/** Recognizes an endpoint among a ring's addresses, although one of the two may be a name. Lookups block. */
final class AddressIdentity {
    private AddressIdentity() {}

    static boolean isAmong(List<URI> members, URI endpoint) {
        return members.contains(endpoint)
                || addressesAtPort(members, endpoint)
                        .anyMatch(address -> resolve(endpoint).contains(address));
    }

    /** Such an endpoint is either that member, if it listens on all interfaces, or a proxy on its machine. */
    static boolean isBesideMember(List<URI> members, URI endpoint) {
        return isLoopback(endpoint) && addressesAtPort(members, endpoint).anyMatch(AddressIdentity::isOfThisMachine);
    }

    private static Stream<InetAddress> addressesAtPort(List<URI> members, URI endpoint) {
        return members.stream()
                .filter(member -> member.getPort() == endpoint.getPort())
                .flatMap(member -> resolve(member).stream());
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
