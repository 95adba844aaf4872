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
 * Byte streams and datagrams between machines, which are known by their host names, and what each {@link Link} does to them.
 *
 * <p>A cut blocks directions: datagrams into one are lost, and streams stall until it is healed or a side gives up. What
 * was under way arrives. A machine whose process dies closes its streams; one that loses its power says nothing, and
 * resets what it does not know any more once it is back.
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
    /** Before a machine's name, makes its address: names are looked up, addresses are not. */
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

    /** Told of what the network does to packets, for traces. */
    @FunctionalInterface
    public interface Notes {
        Notes NONE = (what, whom, number) -> {};

        void note(String what, String whom, long number);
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

    /** The name service, which knows every machine's address; answers on one loop. */
    public NameLookup names(SimExecutor asking) {
        return (name, onFound) ->
                loop.schedule(LOOKUP_NANOS, name, () -> asking.execute(() -> onFound.accept(List.of(ADDRESS + name))));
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

    void note(String what, Direction direction, long number) {
        notes.note(what, direction.toString(), number);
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
        Link usual = regionsOf(direction) == null ? ordinary : wideArea;
        return links.isEmpty() ? usual : links.getOrDefault(direction, usual);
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
        long least = delay.least().toNanos();
        long most = (draws(delay.outliers()) ? delay.mostOutlier() : delay.most()).toNanos();
        long distance = distances.isEmpty() ? 0 : distances.getOrDefault(direction, 0L);
        return distance + least + (long) (randomness.nextDouble() * Math.max(0, most - least));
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

    /** How every direction behaves that {@link #link} does not name. */
    public void ordinary(Link link) {
        ordinary = link;
    }

    /** How one direction behaves from now on; {@code null} for the ordinary way. */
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

    /** What the first group sends does not reach the second; the other way is open. */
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

    /** Their bytes. */
    public long bytes() {
        return bytes;
    }
}
