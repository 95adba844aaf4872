package io.gramme.ring;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The regions of a ring, and the one from which the ring is seen. Immutable.
 *
 * <p>The home region holds the acceptors of strong keys, and no region has more voters. It is always a serving region.
 */
public final class Regions {
    /** Every write is sent to every region, and each serving region should have a voter. */
    public static final int MAX = 5;

    private final List<Region> all;
    private final List<Region> remoteRegions;
    private final Region home;
    private final Region local;
    private final int nextId;
    private final HomeChange homeChange;

    /**
     * Throws {@link IllegalArgumentException} if there are too many regions, if an id or name occurs twice, or if the
     * home region is not serving.
     */
    public Regions(List<Region> all, int homeId, int localId, int nextId) {
        this(all, homeId, localId, nextId, HomeChange.NONE);
    }

    private Regions(List<Region> all, int homeId, int localId, int nextId, HomeChange homeChange) {
        this.homeChange = homeChange;
        this.all = all.stream().sorted(Comparator.comparingInt(Region::id)).toList();
        this.remoteRegions =
                this.all.stream().filter(region -> region.id() != localId).toList();
        this.nextId = nextId;
        if (all.size() > MAX) {
            throw new IllegalArgumentException(all.size() + " regions, at most " + MAX + " are allowed");
        }
        Set<Object> seen = new HashSet<>();
        for (Region region : all) {
            if (!seen.add(region.name()) || !seen.add(region.id()) || region.id() >= nextId) {
                throw new IllegalArgumentException("the name or id of region " + region.name() + " is already in use");
            }
        }
        this.home = find(this.all, homeId);
        this.local = find(this.all, localId);
        if (!home.isServing()) {
            throw new IllegalArgumentException("the home region must be serving, but is " + home);
        }
    }

    private static Region find(List<Region> regions, int id) {
        return regions.stream()
                .filter(region -> region.id() == id)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no region with the id " + id));
    }

    /** The single region of a cluster that has never named or added one. */
    public static Regions singleDefault(RingShape shape, Ownership ownership) {
        Region only = new Region(
                0,
                Region.DEFAULT_NAME,
                RegionState.SERVING,
                Epoch.FIRST.packed(),
                shape.replicas(),
                shape.zones(),
                ownership);
        return new Regions(List.of(only), 0, 0, 1);
    }

    /** Whether the cluster has never named or added a region, so that the older ring formats can describe it. */
    public boolean isSingleDefault() {
        return nextId == 1 && home.name().equals(Region.DEFAULT_NAME) && home.since() == Epoch.FIRST.packed();
    }

    /** All regions by ascending id, which is from oldest to newest. */
    public List<Region> all() {
        return all;
    }

    /** All regions except the local one. Allocates nothing. */
    public List<Region> remoteRegions() {
        return remoteRegions;
    }

    /** The region from which the ring is seen. */
    public Region local() {
        return local;
    }

    public Region home() {
        return home;
    }

    /** The latest change of the home region that concerned strong keys. */
    public HomeChange homeChange() {
        return homeChange;
    }

    public Regions withHomeChange(HomeChange change) {
        return new Regions(all, home.id(), local.id(), nextId, change);
    }

    /** The id for the next region that is added. */
    public int nextId() {
        return nextId;
    }

    public int size() {
        return all.size();
    }

    /** The largest N of any region. */
    public int maxReplicas() {
        return all.stream().mapToInt(Region::replicas).max().orElseThrow();
    }

    public boolean isMultiRegion() {
        return !remoteRegions.isEmpty();
    }

    /** The region with an id, or null. Allocates nothing. */
    public @Nullable Region byId(int id) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).id() == id) {
                return all.get(i);
            }
        }
        return null;
    }

    public Optional<Region> byName(String name) {
        return all.stream().filter(region -> region.name().equals(name)).findFirst();
    }

    /** The names, separated by commas, for messages. */
    public String names() {
        return all.stream().map(Region::name).collect(Collectors.joining(", "));
    }

    /** The same regions, seen from another one. */
    public Regions seenFrom(int id) {
        return new Regions(all, home.id(), id, nextId, homeChange);
    }

    public Regions withHome(int id) {
        return new Regions(all, id, local.id(), nextId, homeChange);
    }

    /** A copy with a region added or replaced (by id). */
    public Regions with(Region changed) {
        List<Region> regions = new ArrayList<>(all);
        regions.removeIf(region -> region.id() == changed.id());
        regions.add(changed);
        return new Regions(regions, home.id(), local.id(), Math.max(nextId, changed.id() + 1), homeChange);
    }

    /** A copy in which each region is replaced by the function's result. */
    public Regions map(UnaryOperator<Region> change) {
        return new Regions(all.stream().map(change).toList(), home.id(), local.id(), nextId, homeChange);
    }

    /** A copy without a region other than the home region. If that was the local one, it is seen from home. */
    public Regions without(int id) {
        List<Region> remaining =
                all.stream().filter(region -> region.id() != id).toList();
        return new Regions(remaining, home.id(), local.id() == id ? home.id() : local.id(), nextId, homeChange);
    }

    /** The home region once a region is gone: the present one if it stays, or else the oldest serving region. */
    public Optional<Region> homeWithout(int id) {
        return home.id() != id
                ? Optional.of(home)
                : all.stream()
                        .filter(region -> region.id() != id && region.isServing())
                        .findFirst();
    }

    /** Whether both have the same regions and home, regardless of their replica sets and viewpoints. */
    public boolean hasSameSettings(Regions other) {
        return nextId == other.nextId
                && home.id() == other.home.id()
                && all.stream()
                        .map(region -> region.withOwnership(home.ownership()))
                        .toList()
                        .equals(other.all.stream()
                                .map(region -> region.withOwnership(home.ownership()))
                                .toList());
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Regions regions
                && nextId == regions.nextId
                && home.id() == regions.home.id()
                && local.id() == regions.local.id()
                && homeChange.equals(regions.homeChange)
                && all.equals(regions.all);
    }

    @Override
    public int hashCode() {
        return all.hashCode() * 31 + local.id();
    }

    @Override
    public String toString() {
        return all.toString();
    }
}
