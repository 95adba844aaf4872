package io.gramme.gossip;

/**
 * The highest boot counter and marks ever observed for a node, which are used to detect a restored disk. They spread
 * with the full state and are kept even for dead ring members.
 */
public record HighestWatermarks(NodeId node, long bootCounter, DiskWatermarks marks) {
    public HighestWatermarks {
        Bounds.require(bootCounter > 0, "the boot counter must be positive");
    }

    HighestWatermarks max(HighestWatermarks other) {
        return new HighestWatermarks(node, Math.max(bootCounter, other.bootCounter), marks.max(other.marks));
    }
}
