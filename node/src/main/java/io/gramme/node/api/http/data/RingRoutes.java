package io.gramme.node.api.http.data;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.exchange.AccessControl;
import io.gramme.node.api.http.exchange.Etags;
import io.gramme.node.api.http.exchange.Headers;
import io.gramme.node.api.http.exchange.HttpExchange;
import io.gramme.node.api.http.exchange.Json;
import io.gramme.node.api.http.exchange.KvPath;
import io.gramme.node.api.http.exchange.Problem;
import io.gramme.node.api.http.exchange.Query;
import io.gramme.node.base.config.GrammeConfig.Permission;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.node.cluster.membership.Liveness;
import io.gramme.node.cluster.membership.PeerProblem;
import io.gramme.node.replication.region.RegionLag;
import io.gramme.ring.Key;
import io.gramme.ring.Member;
import io.gramme.ring.MemberState;
import io.gramme.ring.Region;
import io.gramme.ring.ReplicaSet;
import io.gramme.ring.Ring;
import io.vertx.core.http.HttpHeaders;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** {@code /v1/ring} and {@code /v1/locate}: report the ring and the placement of keys. */
public final class RingRoutes {
    public static final String RING = "/v1/ring";
    public static final String LOCATE = "/v1/locate/";
    private static final Set<String> BINARY_PARAMETERS = Set.of("sort");
    private static final Set<String> LOCATE_PARAMETERS = Set.of("sort", "strong");

    private final DataServices services;
    private final LagSource lagSource;

    /** Reports this node's replication lag. Thread-safe. */
    public interface LagSource {
        /** Returns {@code null} if the lag towards the region with this id is not known. */
        @Nullable
        RegionLag towards(int region);
    }

    RingRoutes(DataServices services, LagSource lagSource) {
        this.lagSource = lagSource;
        this.services = services;
    }

    /** Serves the ring in compact form, for clients that route their own requests. */
    void getRing(HttpExchange exchange) {
        exchange.setRoute(RING, "ring");
        if (!checkReadMethod(exchange)) {
            return;
        }
        ClusterView view = services.views().current();
        Ring ring = view.ring();
        if (ring == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        exchange.setEpoch(ring.epoch());
        exchange.setHeader(Headers.CLUSTER, ring.shape().cluster().toString());
        if (view.selfIndex() != ClusterView.NOT_JOINED) {
            exchange.setHeader(Headers.NODE, view.name(view.selfIndex()));
        }
        String etag = '"' + HttpExchange.formatEpoch(ring.epoch()) + '-' + stateHash(view, ring, lagSource) + '"';
        exchange.setHeader(HttpHeaders.ETAG, etag);
        String ifNoneMatch = exchange.header(HttpHeaders.IF_NONE_MATCH);
        if (ifNoneMatch != null && Etags.matchesWeakly(ifNoneMatch, etag)) {
            exchange.empty(304);
            return;
        }
        exchange.json(200, document(view, ring, lagSource, services.settings().scheme()));
    }

    /** Hashes what can change within an epoch. */
    private static String stateHash(ClusterView view, Ring ring, LagSource lagSource) {
        int hash = 1 + ring.region().id();
        for (Member member : ring.members().all()) {
            hash = 31 * hash + state(view, member).hashCode();
            hash = 31 * hash + view.addresses(member).data().hashCode();
        }
        for (Region other : ring.regions().remoteRegions()) {
            hash = 31 * hash + lagSeconds(lagSource, other).hashCode();
        }
        return Integer.toHexString(hash);
    }

    private static OptionalLong lagSeconds(LagSource lagSource, Region to) {
        RegionLag lag = lagSource.towards(to.id());
        return lag == null ? OptionalLong.empty() : OptionalLong.of(lag.millis() / 1000);
    }

    /**
     * Describes the ring. {@code members} and {@code rows} are those of this node's region, so that clients
     * without support for regions stay in it.
     */
    public static ObjectNode document(ClusterView view, Ring ring, LagSource lagSource, String scheme) {
        ObjectNode json = Json.object();
        json.put("cluster", ring.shape().cluster().toString());
        json.put("epoch", HttpExchange.formatEpoch(ring.epoch()));
        json.put("partitions", ring.shape().partitions().count());
        json.put("n", ring.shape().replicas());
        json.put("hash", "murmur3-x64-128/64");
        json.put("strongKeys", ring.hasStrongKeys());
        ArrayNode members = json.putArray("members");
        for (Member member : ring.localMembers()) {
            members.add(memberJson(view, member));
        }
        ArrayNode replicaSets = json.putArray("rows");
        ArrayNode targets = Json.array();
        boolean moving = false;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            replicaSets.add(replicaSet(ring.current(p)));
            targets.add(replicaSet(ring.target(p)));
            moving |= !ring.target(p).isEmpty();
        }
        if (moving) {
            json.set("targets", targets);
        }
        json.put("region", ring.region().name());
        ArrayNode regions = json.putArray("regions");
        for (Region region : ring.regions().all()) {
            ObjectNode entry = regionJson(view, ring, region, scheme);
            lagSeconds(lagSource, region).ifPresent(seconds -> entry.put("lagSeconds", seconds));
            regions.add(entry);
        }
        for (Region other : ring.regions().remoteRegions()) {
            for (Member member : ring.members().inRegion(other.id())) {
                json.withArray("remoteMembers").add(memberJson(view, member).put("region", other.name()));
            }
        }
        return json;
    }

    private static ObjectNode regionJson(ClusterView view, Ring ring, Region region, String scheme) {
        int moving = 0;
        for (int p = 0; p < ring.shape().partitions().count(); p++) {
            moving += region.target(p).isEmpty() ? 0 : 1;
        }
        ObjectNode json = Json.object()
                .put("id", region.id())
                .put("name", region.name())
                .put("state", region.state().text())
                .put("n", region.replicas())
                .put("home", region.id() == ring.regions().home().id())
                .put("moving", moving);
        ArrayNode endpoints = json.putArray("endpoints");
        for (Member member : ring.members().inRegion(region.id())) {
            endpoints.add(scheme + "://" + view.addresses(member).data());
        }
        return json;
    }

    private static ArrayNode replicaSet(ReplicaSet replicaSet) {
        ArrayNode owners = Json.array();
        for (int slot = 0; slot < replicaSet.size(); slot++) {
            owners.add(replicaSet.owner(slot));
        }
        return owners;
    }

    public static ObjectNode memberJson(ClusterView view, Member member) {
        ObjectNode json = Json.object();
        json.put("index", member.index());
        json.put("id", member.id().toString());
        json.put("name", member.name());
        json.put("zone", member.zone());
        Ring ring = view.ring();
        Region region = ring == null || !ring.regions().isMultiRegion()
                ? null
                : ring.regions().byId(member.region());
        if (region != null) {
            json.put("region", region.name());
            if (!region.isServing()) {
                json.put("regionState", region.state().text());
            }
        }
        json.put("weight", member.weight());
        json.put("data", view.addresses(member).data());
        json.put("admin", view.addresses(member).admin());
        json.put("peer", member.addresses().peer());
        json.put("state", state(view, member));
        if (!member.isActive()) {
            json.put("removal", member.state() == MemberState.LOST ? "lost" : "leaving");
        }
        ArrayNode conditions = json.putArray("conditions");
        for (Condition condition : view.peer(member.index()).conditions()) {
            conditions.add(condition.text());
        }
        for (PeerProblem problem : view.peer(member.index()).problems()) {
            conditions.add(problem.text());
        }
        return json;
    }

    static String state(ClusterView view, Member member) {
        Liveness liveness = member.index() == view.selfIndex()
                ? Liveness.ALIVE
                : view.peer(member.index()).liveness();
        return liveness.text();
    }

    /** Serves the partition, owners and fallbacks of one key. */
    void locate(HttpExchange exchange) {
        exchange.setRoute("/v1/locate", "locate");
        if (!checkReadMethod(exchange)) {
            return;
        }
        Query query = new Query(exchange.query(), LOCATE_PARAMETERS, BINARY_PARAMETERS);
        KvPath path = KvPath.withStrong(KvPath.withSort(KvPath.parse(exchange.path(), LOCATE), query), query);
        // Earlier releases ignored the query, so it is validated only if it has one of the parameters.
        if (query.problem() != null && (query.has("strong") || ("&" + exchange.query()).contains("&sort="))) {
            exchange.problem(query.problem());
            return;
        }
        if (path instanceof KvPath.Invalid invalid) {
            exchange.problem(invalid.problem());
        } else if (path instanceof KvPath.OfKey keyPath) {
            if (AccessControl.permits(exchange, Permission.READ, keyPath.key().bucket())) {
                locate(exchange, keyPath.key());
            }
        } else {
            exchange.problem(Problem.invalidParameter("a key is missing: /v1/locate/{bucket}/{key}"));
        }
    }

    private void locate(HttpExchange exchange, Key key) {
        ClusterView view = services.views().current();
        Ring ring = view.ring();
        if (ring == null) {
            exchange.problem(Problem.noRing());
            return;
        }
        int partition = ring.partition(key);
        exchange.setEpoch(ring.epoch());
        ObjectNode json = Json.object();
        if (key.isItem()) {
            Json.putBytes(json, "sort", key.sort());
        } else if (key.isStrong()) {
            json.put("strong", true);
        }
        json.put("partition", partition);
        json.put("hash", String.format(Locale.ROOT, "%016x", key.hash()));
        json.set("owners", names(view, ring.current(partition).toArray()));
        if (!ring.target(partition).isEmpty()) {
            json.set("targets", names(view, ring.target(partition).toArray()));
        }
        json.set("fallbacks", names(view, ring.fallbacks(partition)));
        json.put("epoch", HttpExchange.formatEpoch(ring.epoch()));
        exchange.json(200, json);
    }

    private static ArrayNode names(ClusterView view, int[] nodes) {
        ArrayNode array = Json.array();
        for (int node : nodes) {
            array.add(view.name(node));
        }
        return array;
    }

    private static boolean checkReadMethod(HttpExchange exchange) {
        if (exchange.isHead() || exchange.method().name().equals("GET")) {
            return true;
        }
        exchange.methodNotAllowed("GET, HEAD");
        return false;
    }
}
