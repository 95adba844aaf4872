package io.gramme.chaos.cluster;

import io.gramme.node.cluster.transport.PeerOutcome;
import io.gramme.node.cluster.transport.Request;
import io.gramme.node.replication.coordinator.ListRequest;
import io.gramme.node.replication.coordinator.ListResult;
import io.gramme.node.replication.coordinator.ReadRequest;
import io.gramme.node.replication.coordinator.ReadResult;
import io.gramme.node.replication.coordinator.WriteRequest;
import io.gramme.node.replication.coordinator.WriteResult;
import io.gramme.ring.NodeId;
import java.util.function.Consumer;

/** Observes the requests that clients send to a coordinator, and those that nodes send to each other. */
public interface RequestTap {
    /** A tap that ignores everything. */
    RequestTap NONE = new RequestTap() {};

    /** Returns the observer of the write's result. */
    default Consumer<WriteResult> onWrite(RunningNode node, WriteRequest request) {
        return result -> {};
    }

    /** Returns the observer of the read's result. */
    default Consumer<ReadResult> onRead(RunningNode node, ReadRequest request) {
        return result -> {};
    }

    /** Returns the observer of the page. */
    default Consumer<ListResult> onList(RunningNode node, ListRequest request) {
        return result -> {};
    }

    /** Called when a node of a cluster with regions passes a request for a peer to its transport. */
    default void onPeerRequest(int machine, NodeId peer, Request request, int budgetMillis) {}

    /** Called with the outcome of such a request, before the node receives it. */
    default void onPeerOutcome(Request request, PeerOutcome outcome) {}
}
