package io.gramme.node.cluster.transport;

import io.gramme.node.store.causality.StrongBallot;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;
import org.jspecify.annotations.Nullable;

/** The messages that agree on strong keys. They are sent only under a ring that has strong keys. */
public sealed interface StrongMessage extends Message {
    /** A request to the owners of exactly these replica sets, in this term. */
    sealed interface OwnerRequest extends StrongMessage, Request {
        ReplicaSetVersion replicaSetVersion();
    }

    /**
     * Asks for a promise to reject lower ballots in the whole partition. The reply is {@link Promise} or {@link
     * BallotRejected}.
     *
     * @param key the key whose record is wanted; {@code null} in a rejoin, to which owners that do not vote reply too
     */
    record Prepare(
            int partition,
            ReplicaSetVersion replicaSetVersion,
            StrongBallot ballot,
            @Nullable Key key) implements OwnerRequest {
        public Prepare {
            WireLimits.checkPartition(partition);
        }
    }

    /**
     * A durable promise.
     *
     * @param isVoting whether the owner has kept all its votes and promises, or has rejoined
     * @param purgeHorizon the partition's purge horizon
     * @param record the key's record or its purge remnant; empty if there is neither
     */
    record Promise(boolean isVoting, long purgeHorizon, byte[] record) implements StrongMessage, Reply {}

    /**
     * Asks for a vote. The reply is a {@link ReplicaMessage.WriteAck} after the fsync, or {@link BallotRejected}.
     *
     * @param addsNoData whether the record adds no data, and so may be stored above the disk watermark
     */
    record Accept(int partition, ReplicaSetVersion replicaSetVersion, Key key, byte[] record, boolean addsNoData)
            implements OwnerRequest {
        public Accept {
            WireLimits.checkPartition(partition);
        }
    }

    /** The owner has promised this ballot, or holds a later record that was proposed under it. */
    record BallotRejected(StrongBallot ballot) implements StrongMessage, Reply {}

    /**
     * Asks whether the owner's record is a durable vote with this version hash. The reply is {@link VoteCheckReply}.
     *
     * @param versionHash {@link #NO_RECORD} asks whether the owner has no record
     */
    record VoteCheck(int partition, ReplicaSetVersion replicaSetVersion, Key key, long versionHash)
            implements OwnerRequest {
        public static final long NO_RECORD = 0;

        public VoteCheck {
            WireLimits.checkPartition(partition);
        }
    }

    record VoteCheckReply(boolean matches) implements StrongMessage, Reply {}

    /**
     * Forwards a request to a proposer. The reply is {@link ForwardMessage.ForwardReply}.
     *
     * @param relayed whether the sender received it from another node, in which case it is not forwarded again
     */
    record Propose(int partition, ReplicaSetVersion replicaSetVersion, Key key, byte[] body, boolean relayed)
            implements OwnerRequest {
        public Propose {
            WireLimits.checkPartition(partition);
        }
    }

    /**
     * Forwards one page of a list of strong keys to the home region. The reply is {@link ForwardMessage.ForwardReply}.
     */
    record ListAtHome(byte[] body) implements StrongMessage, Request {}

    /**
     * Asks a member of a new home region which partitions it has taken over. The reply is {@link TakeoverReply}.
     *
     * @param since the ring version that made the region the home region
     */
    record TakeoverRequest(Epoch since) implements StrongMessage, Request {}

    /** @param partitions a bit for each partition, in the format of {@link java.util.BitSet#toByteArray} */
    record TakeoverReply(byte[] partitions) implements StrongMessage, Reply {}
}
