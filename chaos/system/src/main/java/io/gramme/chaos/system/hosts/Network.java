package io.gramme.chaos.system.hosts;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The hosts, the links between them, and their name resolution. */
final class Network {
    private static final int FIRST_ADDRESS = 10;

    final Wires wires;
    /** The prefix of this run's namespaces, which {@code chaos/hosts} has created. */
    private final String tag = HostsMain.property("tag");

    private final Path directory = Path.of(HostsMain.property("directory"));
    private final List<Host> hosts = new ArrayList<>();
    private boolean ipv6;

    Network(Capture capture) {
        this.wires = new Wires(capture);
    }

    Host add(String name) {
        int number = hosts.size() + 1;
        Host host = new Host(tag, name, number, address(number), directory);
        host.connect(wires);
        hosts.add(host);
        writeNames();
        return host;
    }

    List<Host> hosts() {
        return List.copyOf(hosts);
    }

    private String address(int number) {
        return (ipv6 ? "fd77::" : "10.77.0.") + (FIRST_ADDRESS + number);
    }

    /** Switches all hosts to IPv6 only, or back to IPv4. */
    void useIpv6(boolean enabled) {
        ipv6 = enabled;
        hosts.forEach(host -> host.moveTo(address(host.number)));
        writeNames();
    }

    /** Gives a host a new address under the same name. */
    void move(Host host) {
        host.moveTo(address(host.number + hosts.size()));
        writeNames();
    }

    /**
     * Writes in place, because the file is mounted over each host's /etc/hosts. The length stays the same, so readers
     * never see a truncated file.
     */
    private void writeNames() {
        StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
        hosts.forEach(host -> text.append(String.format("%-12s %s%n", host.address(), host.name)));
        byte[] bytes = text.toString().getBytes(StandardCharsets.US_ASCII);
        for (Host host : hosts) {
            Path file = Path.of("/etc/netns", tag + '-' + host.name, "hosts");
            try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
                open.write(bytes);
                open.setLength(bytes.length);
            } catch (IOException fault) {
                throw new UncheckedIOException(fault);
            }
        }
    }

    /** Sets the link between two hosts in both directions. */
    void link(Host one, Host other, Link link) {
        wires.set(one.number, other.number, link);
        wires.set(other.number, one.number, link);
    }

    /** Partitions the given hosts from all others. */
    void cut(List<Host> side) {
        for (Host host : side) {
            hosts.stream().filter(other -> !side.contains(other)).forEach(other -> link(host, other, Link.CUT));
        }
    }

    /** Partitions a host from its peers, but not from the other hosts. */
    void isolate(Host host, List<Host> peers) {
        peers.stream().filter(other -> other != host).forEach(other -> link(host, other, Link.CUT));
    }

    void everywhere(Link link) {
        for (Host host : hosts) {
            hosts.stream().filter(other -> other != host).forEach(other -> wires.set(host.number, other.number, link));
        }
    }
}
