package io.gramme.cli.local;

import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A node of a local cluster.
 *
 * @param number the node's one-based number
 * @param directory the node's directory
 * @param dataPort the data port; the admin and peer ports are the next two
 */
public record LocalNode(int number, Path directory, int dataPort) {
    String name() {
        return "n" + number;
    }

    public URI dataUri() {
        return URI.create("http://" + address(0));
    }

    URI adminUri() {
        return URI.create("http://" + address(1));
    }

    /** The address of one of the node's ports: 0 for data, 1 for admin, 2 for peers. */
    String address(int portOffset) {
        return "127.0.0.1:" + (dataPort + portOffset);
    }

    public ManagedNodeDirectory managedDirectory() {
        return new ManagedNodeDirectory(directory);
    }

    Path configFile() {
        return managedDirectory().configFile();
    }

    public Path logFile() {
        return managedDirectory().logFile();
    }

    /** The live process, if any. */
    Optional<ProcessHandle> process() {
        return managedDirectory().process();
    }
}
