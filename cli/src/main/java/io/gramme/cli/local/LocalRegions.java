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
    static final String FILE = "wan.properties";

    /** The failure detector's probes time out after 500 ms. */
    private static final long MAX_DELAY_MILLIS = 400;

    private static final String ROUND_TRIP = "roundTripMillis";
    private static final String CUT = "cut";

    private final Path file;
    private final Properties saved;

    private LocalRegions(Path file, Properties saved) {
        this.file = file;
        this.saved = saved;
    }

    /** Reads the file in a cluster's directory. A cluster without one has no regions. */
    static LocalRegions of(Path directory) {
        Path file = directory.resolve(FILE);
        return new LocalRegions(file, CliDirectory.read(file).orElseGet(Properties::new));
    }

    static List<String> checkedNames(List<String> requested) {
        List<String> names = requested.stream().map(RegionNames::checked).toList();
        if (names.size() > Regions.MAX || Set.copyOf(names).size() < names.size()) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "--regions takes up to " + Regions.MAX + " different names, not " + String.join(",", names));
        }
        return names;
    }

    static void checkDelay(long millis) {
        if (millis > MAX_DELAY_MILLIS) {
            throw new CommandFailure(
                    ExitCodes.USAGE,
                    "--delay is " + Units.time(millis) + ", but Gramme supports round trips of at most "
                            + Units.time(MAX_DELAY_MILLIS));
        }
    }

    boolean isEmpty() {
        return saved.isEmpty();
    }

    /** The node's region, or empty. */
    String regionOf(LocalNode node) {
        return saved.getProperty(key(node), "");
    }

    private static String key(LocalNode node) {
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
        String millis = saved.getProperty(ROUND_TRIP, "0").strip();
        if (!millis.matches("[0-9]{1,9}")) {
            throw new CommandFailure(ExitCodes.ERROR, file + " has an invalid " + ROUND_TRIP + ": " + millis);
        }
        return Long.parseLong(millis);
    }

    Set<String> cut() {
        return Arrays.stream(saved.getProperty(CUT, "").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    boolean canReach(LocalNode from, LocalNode to) {
        return regionOf(from).equals(regionOf(to)) || !(cut().contains(regionOf(from)) || cut().contains(regionOf(to)));
    }

    void assign(LocalNode node, String region) {
        set(key(node), region);
    }

    void setRoundTrip(long millis) {
        set(ROUND_TRIP, Long.toString(millis));
    }

    void setCut(Set<String> regions) {
        set(CUT, String.join(",", regions));
    }

    private void set(String key, String value) {
        saved.setProperty(key, value);
        CliDirectory.write(file, saved, "The network between the regions of a local cluster: gramme local cut|heal");
    }
}
