package io.gramme.gossip;

/**
 * The highest boot counter and marks ever observed for a node, which are used to detect a restored disk. They spread
 * with the full state and are kept even for dead ring members.
 */
public record HighestMarks(NodeId node, long bootCounter, Marks marks) {
    public HighestMarks {
        Bounds.require(bootCounter > 0, "the boot counter must be positive");
    }

    HighestMarks max(HighestMarks other) {
        return new HighestMarks(node, Math.max(bootCounter, other.bootCounter), marks.max(other.marks));
    }
}
