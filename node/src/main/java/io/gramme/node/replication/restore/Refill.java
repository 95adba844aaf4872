package io.gramme.node.replication.restore;

import java.util.function.Consumer;

/** Completes one partition from the other regions, if the owners in this region may lack acknowledged writes. */
@FunctionalInterface
public interface Refill {
    /**
     * Starts the refill, or continues it where the last attempt failed.
     *
     * @param onEnd called once unless the node stops, possibly within this call, with whether the refill is complete or
     *     unnecessary
     */
    void startOrResume(Consumer<Boolean> onEnd);
}
