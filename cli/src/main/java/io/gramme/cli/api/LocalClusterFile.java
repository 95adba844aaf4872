package io.gramme.cli.api;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The file that describes a local cluster. Commands read it to find their default target.
 *
 * @param initialMembers the number of initial members; the remaining nodes were added later
 */
public record LocalClusterFile(int nodeCount, int initialMembers, int basePort) {
    public static final String FILE_NAME = "cluster.properties";

    private static final int PORTS_BETWEEN_NODES = 100;

    /** Reads the file in a cluster's directory, if there is one. */
    public static Optional<LocalClusterFile> read(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        return CliDirectory.read(file).map(properties -> {
            try {
                String nodes = properties.getProperty("nodes");
                return new LocalClusterFile(
                        Integer.parseInt(nodes),
                        Integer.parseInt(properties.getProperty("founders", nodes)),
                        Integer.parseInt(properties.getProperty("basePort")));
            } catch (NumberFormatException e) {
                throw new CommandFailure(ExitCodes.ERROR, file + " has a missing or invalid number");
            }
        });
    }

    /** Returns the data port of a node, given its one-based number. */
    public static int dataPort(int basePort, int number) {
        return basePort + PORTS_BETWEEN_NODES * (number - 1);
    }

    List<URI> dataAddresses() {
        return IntStream.rangeClosed(1, nodeCount)
                .mapToObj(number -> URI.create("http://127.0.0.1:" + dataPort(basePort, number)))
                .toList();
    }
}
