package io.gramme.gossip;

import org.jspecify.annotations.Nullable;

/**
 * An action for the host application. The effects of one step must be executed in list order. Effects about this node's
 * identity come first, because the node must stop coordinating before it sends anything else; view changes follow, and
 * then sends. No effect waits for another to complete. A lost send is not an error, because the protocol retransmits.
 */
public sealed interface Effect {
    /** The effect's kind, for an exhaustive switch. */
    Kind kind();

    /** One constant per effect type. */
    enum Kind {
        RESTORED_DISK_DETECTED,
        REFUSED,
        IDENTITY_CONFLICT,
        FOREIGN_CLUSTER_DETECTED,
        MEMBER_CHANGED,
        MEMBER_FORGOTTEN,
        ANNOUNCEMENT_CHANGED,
        SEND_DATAGRAM,
        EXCHANGE_STATE,
        SEND_STATE,
        TCP_PING
    }

    /**
     * A peer knows a higher boot counter, generation, counter range end or log sequence for this node, so this disk was
     * restored. The host must raise its generation and boot counter above the known ones, make both durable and call
     * {@link Gossip#onNewGeneration}. Emitted again for each peer that reports it.
     */
    record RestoredDiskDetected(HighestWatermarks reported, NodeId reporter) implements Effect {
        @Override
        public Kind kind() {
            return Kind.RESTORED_DISK_DETECTED;
        }
    }

    /**
     * A peer refused this process, because another process runs or ran with the same node id and boot counter.
     *
     * @param known the process that the peer recognizes
     * @param verdict REFUSED if the known process responds: this directory is a copy, and this process must stop.
     *     RESTORED if it is dead: this disk counts as restored, so raise the generation and boot counter as for
     *     {@link RestoredDiskDetected}
     */
    record Refused(ProcessId known, CloneVerdict verdict, NodeId reporter) implements Effect {
        @Override
        public Kind kind() {
            return Kind.REFUSED;
        }
    }

    /** The decision about a process whose node id and boot counter duplicate those of another process. */
    enum CloneVerdict implements WireEnum {
        REFUSED(0),
        RESTORED(1);

        private final int code;

        CloneVerdict(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    /** An operator alarm: two processes have the same node id and boot counter. The new one has been notified. */
    record IdentityConflict(ProcessId known, ProcessId newProcess, CloneVerdict verdict) implements Effect {
        @Override
        public Kind kind() {
            return Kind.IDENTITY_CONFLICT;
        }
    }

    /** An alarm, at most one per 30 s: packets from another cluster are arriving. Their content is ignored. */
    record ForeignClusterDetected(ClusterId cluster, Address from) implements Effect {
        @Override
        public Kind kind() {
            return Kind.FOREIGN_CLUSTER_DETECTED;
        }
    }

    /** A member is new (before is null), or its process, incarnation, state or meta changed; not for marks alone. */
    record MemberChanged(@Nullable MemberView before, MemberView after) implements Effect {
        @Override
        public Kind kind() {
            return Kind.MEMBER_CHANGED;
        }
    }

    /** A member was dropped, either on request or after being dead for 72 h without being a ring member. */
    record MemberForgotten(MemberView last) implements Effect {
        @Override
        public Kind kind() {
            return Kind.MEMBER_FORGOTTEN;
        }
    }

    /** A peer's announcement won. The peer held it when sending, so it can serve the data that it refers to. */
    record AnnouncementChanged(Announcement announcement, NodeId from) implements Effect {
        @Override
        public Kind kind() {
            return Kind.ANNOUNCEMENT_CHANGED;
        }
    }

    /** Send a UDP packet of at most 1200 bytes. */
    record SendDatagram(
            Address to,
            @SuppressWarnings("ArrayRecordComponent") byte[] bytes) implements Effect {
        @Override
        public Kind kind() {
            return Kind.SEND_DATAGRAM;
        }
    }

    /**
     * Exchange full states over TCP. Send the bytes to {@code to}, which passes them to
     * {@link Gossip#onStateRequested}, and pass the response to {@link Gossip#onStateReceived}. A failure need not be
     * reported.
     */
    record ExchangeState(
            Address to,
            @SuppressWarnings("ArrayRecordComponent") byte[] bytes) implements Effect {
        @Override
        public Kind kind() {
            return Kind.EXCHANGE_STATE;
        }
    }

    /** Send the response to this step's state request, on the same connection. */
    record SendState(
            @SuppressWarnings("ArrayRecordComponent") byte[] bytes) implements Effect {
        @Override
        public Kind kind() {
            return Kind.SEND_STATE;
        }
    }

    /**
     * Ping a process over TCP, subject to the health rule of {@link Gossip#onHealth}. Report a response through
     * {@link Gossip#onTcpAck} with the same sequence number. A timeout need not be reported.
     */
    record TcpPing(long sequence, NodeId target, Address to) implements Effect {
        @Override
        public Kind kind() {
            return Kind.TCP_PING;
        }
    }
}
