package io.gramme.node.cluster.membership;

import io.gramme.gossip.DiskWatermarks;
import io.gramme.gossip.HighestWatermarks;
import io.gramme.gossip.RememberedMember;
import io.gramme.node.base.runtime.CellWriter;
import io.gramme.node.cluster.transport.PeerAddress;
import io.gramme.ring.NodeId;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Persists the ring members' addresses and disk marks across this node's restarts. A peer's new boot counter,
 * generation or counter range is written immediately: if this node crashed and forgot it, an older copy of that peer's
 * disk could issue the same dots again. Only one write is in flight at a time, so concurrent changes are batched.
 * Confined to the control loop.
 */
final class KnownPeerStore {
    /** The interval at which the peers' log positions are persisted. */
    private static final long SAVE_INTERVAL_MILLIS = 30_000;

    private final NodeId self;
    private final CellWriter cell;
    private final ClusterEvents events;
    private final Supplier<@Nullable Snapshot> snapshots;
    private byte[] saved = {};
    /** The last persisted state of each member, without the constantly changing log position. */
    private List<RememberedMember> savedIdentities = List.of();

    private long savedMillis;
    private boolean writing;
    private boolean savePending;

    /** The current state of all known nodes, whether or not they are ring members. */
    record Snapshot(Ring ring, List<HighestWatermarks> highestMarks, PeerAddressBook peers) {}

    /** @param snapshots supplies {@code null} before gossip starts and after it stops */
    KnownPeerStore(NodeId self, CellWriter cell, ClusterEvents events, Supplier<@Nullable Snapshot> snapshots) {
        this.self = self;
        this.cell = cell;
        this.events = events;
        this.snapshots = snapshots;
    }

    /** Returns the peers that an earlier process stored. An unreadable list is discarded and rebuilt. */
    List<RememberedMember> load(Optional<byte[]> stored) {
        try {
            return stored.map(KnownPeerCodec::decode).orElse(List.of());
        } catch (IllegalArgumentException e) {
            events.reportAlarm("the list of known peers is unreadable and will be rebuilt: " + e.getMessage());
            return List.of();
        }
    }

    /** Starts the persistence interval when gossip starts. */
    void start(long nowMillis) {
        savedMillis = nowMillis;
    }

    void onTick(long nowMillis) {
        if (nowMillis - savedMillis >= SAVE_INTERVAL_MILLIS) {
            savedMillis = nowMillis;
            save();
        } else {
            saveIdentities();
        }
    }

    /** Persists the known ring members if anything has changed. */
    void save() {
        Snapshot snapshot = snapshots.get();
        if (snapshot != null) {
            List<RememberedMember> members = membersOf(snapshot);
            if (!Arrays.equals(KnownPeerCodec.encode(members), saved)) {
                write(members, () -> {});
            }
        }
    }

    /** Persists the known ring members if anything other than log positions has changed. */
    void saveIdentities() {
        Snapshot snapshot = snapshots.get();
        if (writing || snapshot == null) {
            savePending = writing;
            return;
        }
        List<RememberedMember> members = membersOf(snapshot);
        if (!withoutLogPositions(members).equals(savedIdentities)) {
            writing = true;
            write(members, this::onSaved);
        }
    }

    private void onSaved() {
        writing = false;
        if (savePending) {
            savePending = false;
            saveIdentities();
        }
    }

    private List<RememberedMember> membersOf(Snapshot snapshot) {
        List<RememberedMember> members = new ArrayList<>();
        for (HighestWatermarks highest : snapshot.highestMarks()) {
            NodeId node = GossipConversions.fromGossip(highest.node());
            PeerAddress address = snapshot.peers().address(node);
            if (address != null
                    && !node.equals(self)
                    && snapshot.ring().members().byId(node).isPresent()) {
                members.add(new RememberedMember(GossipConversions.toGossip(address), highest));
            }
        }
        return members;
    }

    private static List<RememberedMember> withoutLogPositions(List<RememberedMember> members) {
        return members.stream()
                .map(member -> {
                    HighestWatermarks highest = member.highestMarks();
                    DiskWatermarks marks = new DiskWatermarks(
                            highest.marks().generation(), highest.marks().counterRangeEnd(), 0);
                    return new RememberedMember(
                            member.peerAddress(), new HighestWatermarks(highest.node(), highest.bootCounter(), marks));
                })
                .toList();
    }

    private void write(List<RememberedMember> members, Runnable onDurable) {
        saved = KnownPeerCodec.encode(members);
        savedIdentities = withoutLogPositions(members);
        cell.write(saved.clone(), onDurable);
    }
}
