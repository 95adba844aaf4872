package io.gramme.node.cluster.transport.sim;

import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.NameLookup;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Byte streams and datagrams between machines, which are identified by host name, and the effects of each {@link Link}
 * on them.
 *
 * <p>A partition blocks directions: datagrams are lost, and streams stall until it heals or one side gives up. Packets
 * in flight still arrive. A machine whose process dies closes its streams. One that loses power sends nothing, and
 * resets unknown connections once it is back.
 */
public final class SimNetwork {
    private final SimLoop loop;
    private final Randomness randomness;
    private final Notes notes;
    private final Map<String, SimSockets> listening = new TreeMap<>();
    private final TreeSet<String> unpowered = new TreeSet<>();
    private final Map<Direction, Link> links = new TreeMap<>();
    private final Map<String, Long> lags = new TreeMap<>();
    private final Map<Direction, Long> distances = new HashMap<>();
    private final Map<Direction, Integer> bytesPerSecond = new HashMap<>();
    private final TreeSet<Direction> blocked = new TreeSet<>();
    /** The region of each machine that has one. */
    private final Map<String, String> regions = new TreeMap<>();
    /** Directions between regions, by their names. */
    private final TreeSet<Direction> blockedRegions = new TreeSet<>();

    private static final long LOOKUP_NANOS = 3_000_000;
    /** The prefix that turns a machine's name into its address. Names need a lookup, and addresses do not. */
    private static final String ADDRESS = "fd00::";

    private Link ordinary = Link.HEALTHY;
    private Link wideArea = Link.HEALTHY;
    private int processes;
    private long packets;
    private long bytes;

    public SimNetwork(SimLoop loop, Randomness randomness, Notes notes) {
        this.loop = loop;
        this.randomness = randomness;
        this.notes = notes;
    }

    /** Receives the network's events, for traces. */
    @FunctionalInterface
    public interface Notes {
        Notes NONE = (event, target, number) -> {};

        void note(String event, String target, long number);
    }

    /** From one machine to another. */
    record Direction(String from, String to) implements Comparable<Direction> {
        Direction back() {
            return new Direction(to, from);
        }

        @Override
        public int compareTo(Direction other) {
            int byFrom = from.compareTo(other.from);
            return byFrom != 0 ? byFrom : to.compareTo(other.to);
        }

        @Override
        public String toString() {
            return from + ">" + to;
        }
    }

    /**
     * The sockets of a process that starts at an address.
     *
     * @param loops take its streams in turn; the first one takes its datagrams
     */
    public SimSockets open(PeerAddress at, List<SimExecutor> loops) {
        unpowered.remove(machine(at));
        return new SimSockets(this, at, loops, processes++);
    }

    /** Returns a name service that resolves every machine and replies on the given loop. */
    public NameLookup names(SimExecutor caller) {
        return (name, onFound) ->
                loop.schedule(LOOKUP_NANOS, name, () -> caller.execute(() -> onFound.accept(List.of(ADDRESS + name))));
    }

    // For sockets and pipes

    /** The machine that a host name or an address stands for. */
    static String machine(PeerAddress at) {
        return at.host().startsWith(ADDRESS) ? at.host().substring(ADDRESS.length()) : at.host();
    }

    SimLoop loop() {
        return loop;
    }

    Randomness randomness() {
        return randomness;
    }

    void note(String event, Direction direction, long number) {
        notes.note(event, direction.toString(), number);
    }

    @Nullable
    SimSockets listening(PeerAddress at) {
        SimSockets sockets = listening.get(machine(at));
        return sockets != null && sockets.address().port() == at.port() ? sockets : null;
    }

    void listen(SimSockets sockets) {
        listening.put(sockets.machine(), sockets);
    }

    void close(SimSockets sockets) {
        listening.remove(sockets.machine(), sockets);
    }

    void cutPower(String machine) {
        unpowered.add(machine);
    }

    boolean hasPower(String machine) {
        return !unpowered.contains(machine);
    }

    Link link(Direction direction) {
        Link defaultLink = regionsOf(direction) == null ? ordinary : wideArea;
        return links.isEmpty() ? defaultLink : links.getOrDefault(direction, defaultLink);
    }

    /** The direction between the machines' regions, or {@code null} unless they are in different ones. */
    private @Nullable Direction regionsOf(Direction direction) {
        String from = regions.get(direction.from());
        String to = regions.get(direction.to());
        return from == null || to == null || from.equals(to) ? null : new Direction(from, to);
    }

    private boolean isBlocked(Direction direction) {
        Direction between = blockedRegions.isEmpty() ? null : regionsOf(direction);
        return blocked.contains(direction) || (between != null && blockedRegions.contains(between));
    }

    /** Counts a packet, and draws whether it is lost. */
    boolean loses(Direction direction, int length) {
        packets++;
        bytes += length;
        boolean lost = isBlocked(direction) || draws(link(direction).loss().drop());
        if (lost) {
            note("drop", direction, length);
        }
        return lost;
    }

    boolean draws(double probability) {
        return probability > 0 && randomness.nextDouble() < probability;
    }

    /** The time until the process at the other end has a packet. */
    long travelNanos(Direction direction) {
        return wireNanos(direction) + lags.getOrDefault(direction.from(), 0L) + lags.getOrDefault(direction.to(), 0L);
    }

    /** The time until the machine at the other end has a packet. */
    long wireNanos(Direction direction) {
        Link.Delay delay = link(direction).delay();
        long min = delay.min().toNanos();
        long max = (draws(delay.outliers()) ? delay.maxOutlier() : delay.max()).toNanos();
        long distance = distances.isEmpty() ? 0 : distances.getOrDefault(direction, 0L);
        return distance + min + (long) (randomness.nextDouble() * Math.max(0, max - min));
    }

    /** The time for which a write to a stream holds up the next one. */
    long transferNanos(Direction direction, int length) {
        Integer rate = bytesPerSecond.isEmpty() ? null : bytesPerSecond.get(direction);
        return rate == null ? 0 : length * 1_000_000_000L / rate;
    }

    // Regions

    /** Places a machine in a region. */
    public void locate(String machine, String region) {
        regions.put(machine, region);
    }

    /** Sets the link between machines of different regions. It is not a fault, so {@link #heal} keeps it. */
    public void betweenRegions(Link link) {
        wideArea = link;
    }

    /** Blocks one direction between two regions, also for machines that are placed there later. */
    public void oneWayBetweenRegions(String from, String to) {
        Direction direction = new Direction(from, to);
        note("cut", direction, 0);
        blockedRegions.add(direction);
    }

    /** Adds a delay in both directions between two machines, whatever faults their link has. {@link #heal} keeps it. */
    public void distance(String one, String other, Duration eachWay) {
        distances.put(new Direction(one, other), eachWay.toNanos());
        distances.put(new Direction(other, one), eachWay.toNanos());
    }

    // Faults

    /** Limits the rate of each stream between two groups, in both directions. */
    public void narrow(Collection<String> one, Collection<String> other, int rate) {
        for (String source : one) {
            for (String target : other) {
                bytesPerSecond.put(new Direction(source, target), rate);
                bytesPerSecond.put(new Direction(target, source), rate);
            }
        }
    }

    /** Removes all limits on rates. */
    public void widen() {
        bytesPerSecond.clear();
    }

    /** Sets the default link, for directions that {@link #link} has not configured. */
    public void ordinary(Link link) {
        ordinary = link;
    }

    /** Sets the link of one direction; {@code null} restores the default. */
    public void link(String from, String to, @Nullable Link link) {
        if (link == null) {
            links.remove(new Direction(from, to));
        } else {
            links.put(new Direction(from, to), link);
        }
    }

    /** Delays all data to and from an overloaded process. Its operating system still opens connections promptly. */
    public void lag(String machine, Duration eachWay) {
        lags.put(machine, eachWay.toNanos());
    }

    /** Nothing passes between two groups, either way. */
    public void partition(Collection<String> one, Collection<String> other) {
        oneWay(one, other);
        oneWay(other, one);
    }

    /** Blocks traffic from the first group to the second. The other direction stays open. */
    public void oneWay(Collection<String> from, Collection<String> to) {
        for (String source : from) {
            for (String target : to) {
                Invariants.check(!source.equals(target), "%s cannot be cut off from itself", source);
                Direction direction = new Direction(source, target);
                note("cut", direction, 0);
                blocked.add(direction);
            }
        }
    }

    /** Ends all partitions; links stay as they are. */
    public void healPartitions() {
        notes.note("heal", "all", blocked.size());
        blocked.clear();
        blockedRegions.clear();
    }

    /** Ends all partitions and makes every link healthy. */
    public void heal() {
        healPartitions();
        links.clear();
        lags.clear();
        widen();
        ordinary = Link.HEALTHY;
    }

    /** Datagrams and writes to streams so far, with those that were sent again. */
    public long packets() {
        return packets;
    }

    /** The bytes of those packets. */
    public long bytes() {
        return bytes;
    }
}
