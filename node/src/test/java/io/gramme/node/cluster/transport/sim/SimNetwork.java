package io.gramme.node.cluster.transport.sim;

import io.gramme.node.app.sim.KeyFaults;
import io.gramme.node.base.runtime.Invariants;
import io.gramme.node.base.runtime.Randomness;
import io.gramme.node.base.runtime.sim.SimExecutor;
import io.gramme.node.base.runtime.sim.SimLoop;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.node.cluster.transport.wire.NameLookup;
import io.gramme.node.cluster.transport.wire.TransportConfig;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
    private final EventListener listener;
    private final MessageLevels messageLevels = new MessageLevels();
    private final KeyFaults keyFaults = new KeyFaults();
    private int maxRecordBytes = TransportConfig.DEFAULTS.maxRecordBytes();
    private long heapBytes = 512L << 20;
    private final Map<String, SimSockets> listening = new TreeMap<>();
    private final Set<SimPipe> throttled = new LinkedHashSet<>();
    private final TreeSet<String> unpowered = new TreeSet<>();
    private final Map<Direction, Link> links = new TreeMap<>();
    private final Map<String, Long> processDelayNanos = new TreeMap<>();
    private final Map<Direction, Long> extraDelayNanos = new HashMap<>();
    private final Map<Direction, Integer> bytesPerSecond = new HashMap<>();
    private final TreeSet<Direction> blocked = new TreeSet<>();
    /** The region of each machine that has one. */
    private final Map<String, String> regions = new TreeMap<>();
    /** Directions between regions, by their names. */
    private final TreeSet<Direction> blockedRegions = new TreeSet<>();

    private static final long LOOKUP_NANOS = 3_000_000;
    /** The prefix that turns a machine's name into its address. Names need a lookup, and addresses do not. */
    private static final String ADDRESS_PREFIX = "fd00::";

    private Link localLink = Link.HEALTHY;
    private Link wideAreaLink = Link.HEALTHY;
    private int processCount;
    private long packetCount;
    private boolean dropsDatagrams;
    private boolean blocksSpareDatagrams;
    private long bytes;

    public SimNetwork(SimLoop loop, Randomness randomness, EventListener listener) {
        this.loop = loop;
        this.randomness = randomness;
        this.listener = listener;
    }

    /** Scales down the limits on records and messages of the nodes that start from now on. */
    public void limitRecords(int bytes) {
        maxRecordBytes = bytes;
    }

    /** Sets the heap from which the nodes that start from now on derive their memory budget. */
    public void limitHeap(long bytes) {
        heapBytes = bytes;
    }

    public long heapBytes() {
        return heapBytes;
    }

    public int maxRecordBytes() {
        return maxRecordBytes;
    }

    /** The faults that all nodes on this network share, as they share their records. */
    public KeyFaults keyFaults() {
        return keyFaults;
    }

    public MessageLevels messageLevels() {
        return messageLevels;
    }

    /** Receives the network's events, for traces. */
    @FunctionalInterface
    public interface EventListener {
        EventListener NONE = (event, target, number) -> {};

        void onEvent(String event, String target, long number);
    }

    /** From one machine to another. */
    record Direction(String from, String to) implements Comparable<Direction> {
        Direction reverse() {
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
    public SimSockets open(PeerAddress address, List<SimExecutor> loops) {
        unpowered.remove(machine(address));
        return new SimSockets(this, address, loops, processCount++);
    }

    /** Returns a name service that resolves every machine and replies on the given loop. */
    public NameLookup nameLookup(SimExecutor caller) {
        return (name, onFound) -> loop.schedule(
                LOOKUP_NANOS, name, () -> caller.execute(() -> onFound.accept(List.of(ADDRESS_PREFIX + name))));
    }

    // For sockets and pipes

    /** The machine that a host name or an address stands for. */
    static String machine(PeerAddress address) {
        return address.host().startsWith(ADDRESS_PREFIX)
                ? address.host().substring(ADDRESS_PREFIX.length())
                : address.host();
    }

    SimLoop loop() {
        return loop;
    }

    Randomness randomness() {
        return randomness;
    }

    void trace(String event, Direction direction, long number) {
        listener.onEvent(event, direction.toString(), number);
    }

    @Nullable
    SimSockets listenerAt(PeerAddress address) {
        SimSockets sockets = listening.get(machine(address));
        return sockets != null && sockets.address().port() == address.port() ? sockets : null;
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
        Link defaultLink = regionsOf(direction) == null ? localLink : wideAreaLink;
        return links.isEmpty() ? defaultLink : links.getOrDefault(direction, defaultLink);
    }

    /** The direction between the machines' regions, or {@code null} unless they are in different ones. */
    private @Nullable Direction regionsOf(Direction direction) {
        String from = regions.get(direction.from());
        String to = regions.get(direction.to());
        return from == null || to == null || from.equals(to) ? null : new Direction(from, to);
    }

    private boolean isBlocked(Direction direction) {
        Direction regionDirection = blockedRegions.isEmpty() ? null : regionsOf(direction);
        return blocked.contains(direction) || (regionDirection != null && blockedRegions.contains(regionDirection));
    }

    /** Counts a packet, and decides at random whether it is lost. */
    boolean dropsPacket(Direction direction, int length) {
        return drops(direction, length, isBlocked(direction));
    }

    boolean dropsDatagram(Direction direction, int length) {
        return dropsDatagrams || drops(direction, length, isBlocked(direction) && !blocksSpareDatagrams);
    }

    private boolean drops(Direction direction, int length, boolean isBlocked) {
        packetCount++;
        bytes += length;
        boolean lost = isBlocked || occurs(link(direction).loss().dropRate());
        if (lost) {
            trace("drop", direction, length);
        }
        return lost;
    }

    boolean occurs(double probability) {
        return probability > 0 && randomness.nextDouble() < probability;
    }

    /** The time until the process at the other end has a packet. */
    long deliveryNanos(Direction direction) {
        return wireNanos(direction)
                + processDelayNanos.getOrDefault(direction.from(), 0L)
                + processDelayNanos.getOrDefault(direction.to(), 0L);
    }

    /** The time until the machine at the other end has a packet. */
    long wireNanos(Direction direction) {
        Link.Delay delay = link(direction).delay();
        long minNanos = delay.min().toNanos();
        long maxNanos = (occurs(delay.outlierRate()) ? delay.maxOutlier() : delay.max()).toNanos();
        long extraNanos = extraDelayNanos.isEmpty() ? 0 : extraDelayNanos.getOrDefault(direction, 0L);
        return extraNanos + minNanos + (long) (randomness.nextDouble() * Math.max(0, maxNanos - minNanos));
    }

    /** The time for which a write to a stream holds up the next one. */
    long transferNanos(Direction direction, int length) {
        Integer rate = bytesPerSecond.isEmpty() ? null : bytesPerSecond.get(direction);
        return rate == null ? 0 : length * 1_000_000_000L / rate;
    }

    void onThrottled(SimPipe pipe) {
        throttled.add(pipe);
    }

    // Regions

    /** Places a machine in a region. */
    public void setRegion(String machine, String region) {
        regions.put(machine, region);
    }

    /** Sets the link between machines of different regions. It is not a fault, so {@link #heal} keeps it. */
    public void setWideAreaLink(Link link) {
        wideAreaLink = link;
    }

    /** Blocks one direction between two regions, also for machines that are placed there later. */
    public void blockRegionsOneWay(String from, String to) {
        Direction direction = new Direction(from, to);
        trace("cut", direction, 0);
        blockedRegions.add(direction);
    }

    /** Adds a delay in both directions between two machines, whatever faults their link has. {@link #heal} keeps it. */
    public void setExtraDelay(String first, String second, Duration oneWayDelay) {
        extraDelayNanos.put(new Direction(first, second), oneWayDelay.toNanos());
        extraDelayNanos.put(new Direction(second, first), oneWayDelay.toNanos());
    }

    // Faults

    /** Limits the rate of each stream between two groups, in both directions. */
    public void limitBandwidth(Collection<String> side, Collection<String> otherSide, int rate) {
        for (String source : side) {
            for (String target : otherSide) {
                bytesPerSecond.put(new Direction(source, target), rate);
                bytesPerSecond.put(new Direction(target, source), rate);
            }
        }
    }

    /** Removes all limits on rates, also for the data that they have delayed. */
    public void removeBandwidthLimits() {
        bytesPerSecond.clear();
        throttled.forEach(SimPipe::reschedule);
        throttled.clear();
    }

    /** Sets the default link, for directions that {@link #link} has not configured. */
    public void setDefaultLink(Link link) {
        localLink = link;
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
    public void addLatency(String machine, Duration oneWayDelay) {
        processDelayNanos.put(machine, oneWayDelay.toNanos());
    }

    /** Nothing passes between two groups, either way. */
    public void partition(Collection<String> side, Collection<String> otherSide) {
        blockOneWay(side, otherSide);
        blockOneWay(otherSide, side);
    }

    /** Blocks traffic from the first group to the second. The other direction stays open. */
    public void blockOneWay(Collection<String> from, Collection<String> to) {
        for (String source : from) {
            for (String target : to) {
                Invariants.check(!source.equals(target), "%s cannot be cut off from itself", source);
                Direction direction = new Direction(source, target);
                trace("cut", direction, 0);
                blocked.add(direction);
            }
        }
    }

    /** Drops all datagrams from now on, as a firewall that admits only TCP does. */
    public void dropDatagrams() {
        dropsDatagrams = true;
    }

    /** Lets datagrams pass all cuts from now on, as a firewall that blocks only TCP does. */
    public void passDatagrams() {
        blocksSpareDatagrams = true;
    }

    /** Ends all partitions; links stay as they are. */
    public void healPartitions() {
        listener.onEvent("heal", "all", blocked.size());
        blocked.clear();
        blockedRegions.clear();
    }

    /** Ends all partitions and makes every link healthy. */
    public void heal() {
        healPartitions();
        links.clear();
        processDelayNanos.clear();
        removeBandwidthLimits();
        localLink = Link.HEALTHY;
    }

    /** Datagrams and writes to streams so far, with those that were sent again. */
    public long packetCount() {
        return packetCount;
    }

    /** The bytes of those packets. */
    public long bytes() {
        return bytes;
    }
}
