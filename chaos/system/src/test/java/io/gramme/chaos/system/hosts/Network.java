package io.gramme.chaos.system.hosts;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The hosts, the wires between them, and the names by which they find each other. */
final class Network {
    private static final int FIRST_ADDRESS = 10;

    final Wires wires;
    private final String tag;
    private final Path directory;
    private final List<Host> hosts = new ArrayList<>();
    private boolean six;

    /** @param tag what the run's namespaces begin with; they are there already */
    Network(String tag, Path directory, Wires wires) {
        this.tag = tag;
        this.directory = directory;
        this.wires = wires;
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
        return (six ? "fd77::" : "10.77.0.") + (FIRST_ADDRESS + number);
    }

    /** From now on the hosts have addresses of IPv6 alone, or of IPv4. */
    void speakSix(boolean wanted) {
        six = wanted;
        hosts.forEach(host -> host.moveTo(address(host.number)));
        writeNames();
    }

    /** The host keeps its name and gets another address. */
    void move(Host host) {
        host.moveTo(address(host.number + hosts.size()));
        writeNames();
    }

    /** Written in place: the file is mounted over each host's /etc/hosts. Always as long as before, so nobody reads half of it. */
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

    /** Between two hosts, there and back. */
    void link(Host one, Host other, Link link) {
        wires.set(one.number, other.number, link);
        wires.set(other.number, one.number, link);
    }

    /** Between those hosts and all others. */
    void cut(List<Host> side) {
        for (Host host : side) {
            hosts.stream().filter(other -> !side.contains(other)).forEach(other -> link(host, other, Link.CUT));
        }
    }

    void everywhere(Link link) {
        for (Host host : hosts) {
            hosts.stream().filter(other -> other != host).forEach(other -> wires.set(host.number, other.number, link));
        }
    }
}
