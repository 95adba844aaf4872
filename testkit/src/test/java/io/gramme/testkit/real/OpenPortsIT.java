package io.gramme.testkit.real;

import static org.assertj.core.api.Assertions.assertThat;

import io.gramme.testkit.RealCluster;
import io.gramme.testkit.RealNode;
import io.gramme.testkit.WithGramme;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks a node's listening ports in the kernel's socket tables, whose format is in proc_net(5). */
@WithGramme
@EnabledOnOs(OS.LINUX)
class OpenPortsIT {
    private static final String TCP_LISTENING = "0A";
    private static final String UDP_UNCONNECTED = "07";
    private static final int ADDRESS_COLUMN = 1;
    private static final int STATE_COLUMN = 3;
    private static final int INODE_COLUMN = 9;

    @Test
    void aNodeListensOnlyOnItsConfiguredPorts(RealCluster cluster) throws IOException {
        RealNode node = cluster.node(1);
        int peerPort = URI.create("//" + node.peer()).getPort();
        Set<String> files = openFiles(node);
        assertThat(ports(files, "tcp", TCP_LISTENING))
                .containsOnly(node.data().getPort(), node.admin().getPort(), peerPort);
        assertThat(ports(files, "udp", UDP_UNCONNECTED)).containsOnly(peerPort);
    }

    /** Returns the open files of the process that writes the node's log. */
    private static Set<String> openFiles(RealNode node) throws IOException {
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            Path descriptors = Path.of("/proc/" + child.pid() + "/fd");
            if (linkTarget(descriptors.resolve("1"))
                    .equals(node.log().toRealPath().toString())) {
                Set<String> files = new HashSet<>();
                try (DirectoryStream<Path> entries = Files.newDirectoryStream(descriptors)) {
                    for (Path descriptor : entries) {
                        files.add(linkTarget(descriptor));
                    }
                }
                return files;
            }
        }
        throw new AssertionError("no process writes " + node.log());
    }

    private static String linkTarget(Path descriptor) throws IOException {
        try {
            return Files.readSymbolicLink(descriptor).toString();
        } catch (NoSuchFileException e) {
            return "";
        }
    }

    private static List<Integer> ports(Set<String> files, String protocol, String state) throws IOException {
        List<Integer> ports = new ArrayList<>();
        try (DirectoryStream<Path> tables = Files.newDirectoryStream(Path.of("/proc/net"), protocol + "{,6}")) {
            for (Path table : tables) {
                for (String line : Files.readAllLines(table)) {
                    String[] columns = line.strip().split(" +", -1);
                    if (columns[STATE_COLUMN].equals(state)
                            && files.contains("socket:[" + columns[INODE_COLUMN] + "]")) {
                        String address = columns[ADDRESS_COLUMN];
                        ports.add(Integer.parseInt(address.substring(address.indexOf(':') + 1), 16));
                    }
                }
            }
        }
        return ports;
    }
}
