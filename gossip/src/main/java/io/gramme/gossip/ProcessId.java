package io.gramme.gossip;

/**
 * Identifies one process of a node. A higher boot counter supersedes a lower one immediately. The same boot counter
 * with a different nonce indicates a copied or restored disk.
 *
 * @param node the id of the process's data directory
 * @param bootCounter starts at 1; raised and fsynced before each process sends its first packet
 * @param nonce 64 random bits chosen by this process
 */
public record ProcessId(NodeId node, long bootCounter, long nonce) {
    public ProcessId {
        Bounds.require(bootCounter > 0, "the boot counter must be positive");
    }

    boolean isCloneOf(ProcessId other) {
        return node.equals(other.node) && bootCounter == other.bootCounter && nonce != other.nonce;
    }

    @Override
    public String toString() {
        return node + "#" + bootCounter + "." + Long.toHexString(nonce);
    }
}
