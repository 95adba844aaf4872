package io.gramme.cli.local;

import io.gramme.cli.command.CliDirectory;
import io.gramme.cli.command.CommandFailure;
import io.gramme.cli.command.ExitCodes;
import io.gramme.cli.command.RegionNames;
import io.gramme.common.text.Units;
import io.gramme.ring.Regions;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The regions of a local cluster and the emulated network between them. The nodes reread the file while they run, so a
 * change takes effect within a second.
 */
final class LocalRegions {
    static final String FILE_NAME = "wan.properties";

    /** The failure detector's probes time out after 500 ms. */
    private static final long MAX_DELAY_MILLIS = 400;

    private static final String ROUND_TRIP_PROPERTY = "roundTripMillis";
    private static final String CUT_PROPERTY = "cut";

    private final Path file;
    private final Properties properties;

    private LocalRegions(Path file, Properties properties) {
        this.file = file;
        this.properties = properties;
    }

    /** Reads the file in a cluster's directory. A cluster without one has no regions. */
    static LocalRegions of(Path directory) {
        Path file = directory.resolve(FILE_NAME);
        return new LocalRegions(file, CliDirectory.read(file).orElseGet(Properties::new));
    }

    static List<String> parseNames(List<String> requested) {
        List<String> names = requested.stream().map(RegionNames::parse).toList();
        if (names.size() > Regions.MAX || Set.copyOf(names).size() < names.size()) {
            throw CommandFailure.usage(
                    "--regions takes up to " + Regions.MAX + " different names, not " + String.join(",", names));
        }
        return names;
    }

    static void checkDelay(long millis) {
        if (millis > MAX_DELAY_MILLIS) {
            throw CommandFailure.usage("--delay is " + Units.formatMillis(millis)
                    + ", but Gramme supports round trips of at most " + Units.formatMillis(MAX_DELAY_MILLIS));
        }
    }

    boolean isEmpty() {
        return properties.isEmpty();
    }

    /** The node's region, or empty. */
    String regionOf(LocalNode node) {
        return properties.getProperty(regionProperty(node), "");
    }

    private static String regionProperty(LocalNode node) {
        return "region." + (node.dataPort() + 2);
    }

    /** The regions of these nodes, in the order of their first nodes. */
    List<String> names(List<LocalNode> nodes) {
        return nodes.stream()
                .map(this::regionOf)
                .filter(name -> !name.isEmpty())
                .distinct()
                .toList();
    }

    long roundTripMillis() {
        String millis = properties.getProperty(ROUND_TRIP_PROPERTY, "0").strip();
        if (!millis.matches("[0-9]{1,9}")) {
            throw new CommandFailure(ExitCodes.ERROR, file + " has an invalid " + ROUND_TRIP_PROPERTY + ": " + millis);
        }
        return Long.parseLong(millis);
    }

    Set<String> cutOffRegions() {
        return Arrays.stream(properties.getProperty(CUT_PROPERTY, "").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean canReach(LocalNode from, LocalNode to) {
        return regionOf(from).equals(regionOf(to))
                || !(cutOffRegions().contains(regionOf(from)) || cutOffRegions().contains(regionOf(to)));
    }

    void assign(LocalNode node, String region) {
        set(regionProperty(node), region);
    }

    void setRoundTripMillis(long millis) {
        set(ROUND_TRIP_PROPERTY, Long.toString(millis));
    }

    void setCutOffRegions(Set<String> regions) {
        set(CUT_PROPERTY, String.join(",", regions));
    }

    private void set(String key, String value) {
        properties.setProperty(key, value);
        CliDirectory.write(
                file, properties, "The network between the regions of a local cluster: gramme local cut|heal");
    }
}
