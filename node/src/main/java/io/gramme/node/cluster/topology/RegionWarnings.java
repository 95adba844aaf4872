package io.gramme.node.cluster.topology;

import io.gramme.ring.Region;
import io.gramme.ring.Regions;
import io.gramme.ring.plan.Plan;
import java.util.ArrayList;
import java.util.List;

/** Describes the consequences of a plan's changes to regions that its cost does not show. Pure. */
final class RegionWarnings {
    private RegionWarnings() {}

    static List<String> of(Plan plan) {
        List<String> warnings = new ArrayList<>();
        Regions before = plan.base().regions();
        for (Region old : before.all()) {
            Region updated = plan.regions().byId(old.id());
            if (updated == null) {
                warnings.add("the writes that region " + old.name() + " has not sent to another region are lost, and"
                        + " its nodes can never rejoin with their data directories");
            } else {
                addChanges(old, updated, warnings);
            }
        }
        Region home = plan.regions().home();
        if (home.id() != before.home().id()) {
            warnings.add(home.name() + " becomes the home region in place of "
                    + before.home().name());
        }
        return warnings;
    }

    private static void addChanges(Region old, Region updated, List<String> warnings) {
        int n = updated.replicas();
        if (n > old.replicas()) {
            warnings.add("the default R and W become " + (n / 2 + 1) + "; where requests, buckets or nodes set them,"
                    + " reads see the latest write only if R + W is above " + n);
        } else if (n < old.replicas()) {
            warnings.add("requests with r, w, pr or pw above " + n + " will be rejected; higher settings of buckets"
                    + " and nodes will count as " + n);
        }
        if (!updated.name().equals(old.name())) {
            warnings.add("change every node.region and SDK region that is " + old.name() + " to " + updated.name());
        }
        if (updated.state() != old.state()) {
            warnings.add("region " + old.name() + " rejects client requests from the commit on, and the removal cannot"
                    + " be cancelled; keep its nodes running until it has left the ring");
        }
    }
}
