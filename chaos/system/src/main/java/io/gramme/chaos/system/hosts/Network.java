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
    private static final int ADDRESS_OFFSET = 10;

    final VirtualSwitch virtualSwitch;
    /** The prefix of this run's namespaces, which {@code chaos/hosts} has created. */
    private final String namespacePrefix = HostsMain.property("tag");

    private final Path directory = Path.of(HostsMain.property("directory"));
    private final List<Host> hosts = new ArrayList<>();
    private boolean ipv6;

    Network(PacketCapture capture) {
        this.virtualSwitch = new VirtualSwitch(capture);
    }

    Host add(String name) {
        int number = hosts.size() + 1;
        Host host = new Host(namespacePrefix, name, number, address(number), directory);
        host.connect(virtualSwitch);
        hosts.add(host);
        writeHostsFiles();
        return host;
    }

    List<Host> hosts() {
        return List.copyOf(hosts);
    }

    private String address(int number) {
        return (ipv6 ? "fd77::" : "10.77.0.") + (ADDRESS_OFFSET + number);
    }

    /** Switches all hosts to IPv6 only, or back to IPv4. */
    void useIpv6(boolean enabled) {
        ipv6 = enabled;
        hosts.forEach(host -> host.changeAddress(address(host.number)));
        writeHostsFiles();
    }

    /** Gives a host a new address under the same name. */
    void changeAddress(Host host) {
        host.changeAddress(address(host.number + hosts.size()));
        writeHostsFiles();
    }

    /**
     * Writes in place, because the file is mounted over each host's /etc/hosts. The length stays the same, so readers
     * never see a truncated file.
     */
    private void writeHostsFiles() {
        StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
        hosts.forEach(host -> text.append(String.format("%-12s %s%n", host.address(), host.name)));
        byte[] bytes = text.toString().getBytes(StandardCharsets.US_ASCII);
        for (Host host : hosts) {
            Path file = Path.of("/etc/netns", namespacePrefix + '-' + host.name, "hosts");
            try (RandomAccessFile output = new RandomAccessFile(file.toFile(), "rw")) {
                output.write(bytes);
                output.setLength(bytes.length);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Sets the link between two hosts in both directions. */
    void setLink(Host host, Host other, Link link) {
        virtualSwitch.setLink(host.number, other.number, link);
        virtualSwitch.setLink(other.number, host.number, link);
    }

    /** Partitions the given hosts from all others. */
    void partition(List<Host> side) {
        for (Host host : side) {
            hosts.stream().filter(other -> !side.contains(other)).forEach(other -> setLink(host, other, Link.CUT));
        }
    }

    /** Partitions a host from its peers, but not from the other hosts. */
    void isolate(Host host, List<Host> peers) {
        peers.stream().filter(other -> other != host).forEach(other -> setLink(host, other, Link.CUT));
    }

    void setAllLinks(Link link) {
        for (Host host : hosts) {
            hosts.stream()
                    .filter(other -> other != host)
                    .forEach(other -> virtualSwitch.setLink(host.number, other.number, link));
        }
    }
}
