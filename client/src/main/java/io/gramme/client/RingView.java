package io.gramme.client;

import io.gramme.client.json.Json;
import io.gramme.ring.Key;
import io.gramme.ring.Partitions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ring as reported by one node.
 *
 * @param epoch the identifier of the ring version, as in the {@code Gramme-Ring-Epoch} header
 * @param etag the ETag for conditional requests, or an empty string
 * @param partitions the division of the hash space
 * @param members the ring members in the region of the reporting node
 * @param rows the replica set of each partition, in that region, as indexes into {@code members}
 * @param extras internal to the SDK; holds {@link #regions()}
 */
public record RingView(
        String epoch,
        String etag,
        Partitions partitions,
        List<RingMember> members,
        List<List<Integer>> rows,
        Extras extras) {
    private static final String REGIONS = "regions";
    private static final String DEFAULT_REGION = "default";
    private static final String SERVING = "serving";

    /** Creates the ring of a cluster with one region. */
    public RingView(
            String epoch, String etag, Partitions partitions, List<RingMember> members, List<List<Integer>> rows) {
        this(epoch, etag, partitions, members, rows, Extras.NONE);
    }

    /**
     * One ring member.
     *
     * @param name the node's name, which is unique in the cluster
     * @param data the host and port of its data listener
     * @param admin the host and port of its admin listener
     * @param state alive, suspect, dead, left or unknown, as seen by the reporting node
     */
    public record RingMember(String name, String zone, String data, String admin, String state) {}

    /**
     * One region of the cluster.
     *
     * @param id a number that survives renaming and is never reused
     * @param state filling, serving or leaving
     * @param n the replication factor in this region
     * @param home whether this region decides ring changes and strong keys
     * @param endpoints the host and port of each member's data listener
     * @param lag the replication lag of the reporting node towards this region, in whole seconds; {@code null} for its
     *     own region
     */
    public record RingRegion(
            int id,
            String name,
            String state,
            int n,
            boolean home,
            List<String> endpoints,
            @Nullable Duration lag) {}

    private record Regions(RingRegion local, List<RingRegion> all, boolean canServe, List<String> unseen) {}

    /** Returns the name of the reporting node's region. */
    public String region() {
        return localRegion().name();
    }

    /** Returns all regions. The cluster of an earlier release has one, named {@code default}. */
    public List<RingRegion> regions() {
        Regions stored = extras.get(REGIONS, Regions.class);
        return stored == null ? List.of(localRegion()) : stored.all;
    }

    RingRegion localRegion() {
        Regions stored = extras.get(REGIONS, Regions.class);
        if (stored != null) {
            return stored.local;
        }
        List<String> endpoints = new ArrayList<>();
        for (RingMember member : members) {
            endpoints.add(member.data());
        }
        return new RingRegion(
                0, DEFAULT_REGION, SERVING, rows.isEmpty() ? 0 : rows.get(0).size(), true, endpoints, null);
    }

    /** Whether the reporting node's region accepts requests and has enough live nodes for a majority of N. */
    boolean canServe() {
        Regions stored = extras.get(REGIONS, Regions.class);
        return stored == null || stored.canServe;
    }

    /** Returns the endpoints of another region, without the members that the reporting node has never seen. */
    List<String> seenEndpoints(RingRegion region) {
        Regions stored = extras.get(REGIONS, Regions.class);
        return region.endpoints().stream()
                .filter(endpoint -> stored == null || !stored.unseen.contains(endpoint))
                .toList();
    }

    /** An epoch is a term, a dot and a number. One of the first term has only the number. */
    static long termOf(String epoch) {
        return epoch.matches("\\d{1,18}\\.\\d+") ? Long.parseLong(epoch.substring(0, epoch.indexOf('.'))) : 1;
    }

    /** Whether this is an earlier ring of the same term. */
    boolean precedes(RingView other) {
        int order = Integer.compare(epoch.length(), other.epoch.length());
        return termOf(epoch) == termOf(other.epoch) && (order == 0 ? epoch.compareTo(other.epoch) : order) < 0;
    }

    /** Returns the owners of a key in the reporting node's region, in the order of its replica set. */
    public List<RingMember> owners(Key key) {
        return rows.get(partitions.of(key)).stream().map(members::get).toList();
    }

    /**
     * Parses the response of {@code /v1/ring}.
     *
     * @throws IOException if the document is not a valid ring
     */
    static RingView parse(Json json, String etag) throws IOException {
        List<RingMember> members = new ArrayList<>();
        Map<Integer, Integer> positionByIndex = new HashMap<>();
        for (Json member : json.at("members").items()) {
            positionByIndex.put(member.at("index").number(0), members.size());
            members.add(new RingMember(
                    member.at("name").text(""),
                    member.at("zone").text(""),
                    member.at("data").text(""),
                    member.at("admin").text(""),
                    member.at("state").text("unknown")));
        }
        int partitionCount = json.at("partitions").number(0);
        List<Json> table = json.at("rows").items();
        if (table.size() != partitionCount
                || Integer.bitCount(partitionCount) != 1
                || partitionCount > Partitions.MAX) {
            throw new IOException("a ring of " + partitionCount + " partitions with " + table.size() + " replica sets");
        }
        List<List<Integer>> rows = new ArrayList<>(partitionCount);
        for (Json owners : table) {
            List<Integer> replicaSet = new ArrayList<>();
            for (Json owner : owners.items()) {
                Integer position = positionByIndex.get(owner.number(-1));
                if (position == null) {
                    throw new IOException("the ring lists an owner that is not a member: " + owner.text(""));
                }
                replicaSet.add(position);
            }
            rows.add(List.copyOf(replicaSet));
        }
        return new RingView(
                json.at("epoch").text(""), etag, new Partitions(partitionCount), members, rows, regions(json));
    }

    private static Extras regions(Json json) throws IOException {
        List<RingRegion> regions = new ArrayList<>();
        RingRegion local = null;
        for (Json entry : json.at(REGIONS).items()) {
            RingRegion region = region(entry);
            regions.add(region);
            local = region.name().equals(json.at("region").text("")) ? region : local;
        }
        if (regions.isEmpty()) {
            return Extras.NONE;
        }
        if (local == null) {
            throw new IOException(
                    "the ring does not list its own region " + json.at("region").text(""));
        }
        boolean canServe =
                local.state().equals(SERVING) && hasQuorum(json.at("members").items(), local.n());
        List<String> unseen = json.at("remoteMembers").items().stream()
                .filter(member -> member.at("state").text("").equals("unknown"))
                .map(member -> member.at("data").text(""))
                .toList();
        return Extras.NONE.with(REGIONS, new Regions(local, List.copyOf(regions), canServe, unseen));
    }

    private static RingRegion region(Json entry) {
        List<String> endpoints = new ArrayList<>();
        for (Json endpoint : entry.at("endpoints").items()) {
            // The client connects to all nodes with the scheme of its own endpoints.
            String url = endpoint.text("");
            endpoints.add(url.substring(url.lastIndexOf('/') + 1));
        }
        long lagSeconds = entry.at("lagSeconds").longNumber(-1);
        return new RingRegion(
                entry.at("id").number(0),
                entry.at("name").text(""),
                entry.at("state").text(SERVING),
                entry.at("n").number(0),
                entry.at("home").truth(false),
                List.copyOf(endpoints),
                lagSeconds < 0 ? null : Duration.ofSeconds(lagSeconds));
    }

    /** A drained node still counts as a replica, but another must coordinate. */
    private static boolean hasQuorum(List<Json> members, int n) {
        int alive = 0;
        boolean hasCoordinator = false;
        for (Json member : members) {
            boolean isAlive = member.at("state").text("").equals("alive");
            boolean isDraining = false;
            for (Json condition : member.at("conditions").items()) {
                isDraining |= condition.text("").equals("draining");
            }
            alive += isAlive ? 1 : 0;
            hasCoordinator |= isAlive && !isDraining;
        }
        return hasCoordinator && 2 * alive > Math.min(n, members.size());
    }
}
