package io.gramme.node.cluster.topology;

/** One ring change requested by an operator. Nodes are given by name or id, and regions by name. */
public sealed interface PlanEdit {
    /** The node or region that the edit changes. Of several edits of one kind and subject, the last one counts. */
    String subject();

    /** The edit as shown to operators. */
    String text();

    /** An edit of an existing member. */
    sealed interface OfMember extends PlanEdit {
        String node();

        @Override
        default String subject() {
            return node();
        }
    }

    /** An edit of a whole region. */
    sealed interface OfRegion extends PlanEdit {
        String region();

        @Override
        default String subject() {
            return region();
        }
    }

    record Join(String node) implements PlanEdit {
        @Override
        public String subject() {
            return node;
        }

        @Override
        public String text() {
            return "join " + node;
        }
    }

    record Leave(String node) implements OfMember {
        @Override
        public String text() {
            return "leave " + node;
        }
    }

    record Replace(String node, String replacement) implements OfMember {
        @Override
        public String text() {
            return "replace " + node + " by " + replacement;
        }
    }

    /** @param weight in hundredths, as stored in the ring */
    record SetWeight(String node, int weight) implements OfMember {
        @Override
        public String text() {
            return "weight of " + node + " " + weight / 100.0;
        }
    }

    record SetZone(String node, String zone) implements OfMember {
        @Override
        public String text() {
            return "zone of " + node + " " + zone;
        }
    }

    /** Adds a region with all live nodes that wait to join and announce that region. */
    record AddRegion(String region, int replicas) implements OfRegion {
        @Override
        public String text() {
            return "add region " + region + " with N=" + replicas;
        }
    }

    /** Changes a region's replication factor. */
    record SetReplicas(String region, int replicas) implements OfRegion {
        @Override
        public String text() {
            return "set N=" + replicas + " in region " + region;
        }
    }

    record RenameRegion(String region, String name) implements OfRegion {
        @Override
        public String text() {
            return "rename region " + region + " to " + name;
        }
    }

    /** Makes a region the home region. */
    record SetHome(String region) implements OfRegion {
        @Override
        public String text() {
            return "make " + region + " the home region";
        }
    }

    /** @param lost whether to drop the region at once, without the writes that only it has */
    record RemoveRegion(String region, boolean lost) implements OfRegion {
        @Override
        public String text() {
            return "remove " + (lost ? "lost " : "") + "region " + region;
        }
    }
}
