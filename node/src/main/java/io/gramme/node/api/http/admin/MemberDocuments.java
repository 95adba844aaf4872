package io.gramme.node.api.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gramme.node.api.http.data.RingRoutes;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.topology.Brake;
import io.gramme.node.cluster.topology.ReplacementStatus;
import io.gramme.ring.Member;
import io.gramme.ring.Region;
import io.gramme.ring.Ring;
import io.gramme.ring.plan.JoiningNode;
import java.util.List;

/** Describes the nodes of the whole cluster. Regions appear only if the cluster has named one. */
final class MemberDocuments {
    private MemberDocuments() {}

    /** Adds the regions, the ring members and the nodes that have not joined to a document. */
    static void putAll(ObjectNode json, ClusterView view, Ring ring, List<JoiningNode> unjoined) {
        if (hasNamedRegions(ring)) {
            json.put("region", ring.region().name());
            ArrayNode regions = json.putArray("regions");
            ring.regions().all().forEach(region -> describe(regions.addObject(), ring, region));
        }
        ArrayNode members = json.putArray("members");
        int[] loads = loads(ring);
        ring.members().all().forEach(member -> members.add(of(view, ring, member, loads)));
        ArrayNode unjoinedJson = json.putArray("withoutSeat");
        unjoined.forEach(node -> describe(unjoinedJson.addObject(), node));
    }

    /** Adds the spares, and the member that may need one. */
    static void putReplacement(ObjectNode document, ReplacementStatus status) {
        ObjectNode json = document.putObject("replacement");
        status.spares().forEach(json.putArray("spares")::add);
        status.deadSpares().forEach(name -> json.withArray("deadSpares").add(name));
        ReplacementStatus.Outage outage = status.outage();
        if (outage == null) {
            return;
        }
        ObjectNode outageJson = json.putObject("outage")
                .put("member", outage.member())
                .put("spare", outage.spare())
                .put("stage", outage.stage().text())
                .put("downMillis", outage.downMillis())
                .put("remainingMillis", outage.remainingMillis())
                .put("overdue", outage.overdue())
                .put("text", outage.text());
        Brake.Kind brake = outage.brake();
        if (brake != null) {
            outageJson.put("brake", brake.text());
        }
    }

    static ObjectNode of(ClusterView view, Ring ring, Member member) {
        return of(view, ring, member, loads(ring));
    }

    private static boolean hasNamedRegions(Ring ring) {
        return ring.regions().isMultiRegion() || !ring.region().name().equals(Region.DEFAULT_NAME);
    }

    /** Returns the number of partitions that each member owns in its region, by node index. */
    private static int[] loads(Ring ring) {
        int[] loads = new int[ring.members().nextIndex()];
        for (Region region : ring.regions().all()) {
            int[] regionLoads = region.ownership().current().loads(loads.length);
            ring.members().inRegion(region.id()).forEach(member -> loads[member.index()] = regionLoads[member.index()]);
        }
        return loads;
    }

    private static ObjectNode of(ClusterView view, Ring ring, Member member, int[] loads) {
        ObjectNode json = RingRoutes.memberJson(view, member);
        Region region = ring.regions().byId(member.region());
        if (region != null && hasNamedRegions(ring)) {
            json.put("region", region.name());
        }
        json.put("partitions", loads[member.index()]);
        boolean reachable = view.peer(member.index()).reachable()
                && !view.unreachableMembers().contains(member.name());
        json.put("reachable", member.index() == view.selfIndex() || reachable);
        return json;
    }

    private static void describe(ObjectNode json, Ring ring, Region region) {
        json.put("name", region.name())
                .put("state", region.state().text())
                .put("n", region.replicas())
                .put("home", region.id() == ring.regions().home().id())
                .put("moving", region.ownership().movingCount());
    }

    private static void describe(ObjectNode json, JoiningNode node) {
        json.put("name", node.name())
                .put("id", node.id().toString())
                .put("zone", node.zone())
                .put("weight", node.weight())
                .put("data", node.addresses().data())
                .put("admin", node.addresses().admin())
                .put("peer", node.addresses().peer());
        if (!node.region().isEmpty()) {
            json.put("region", node.region());
        }
    }
}
