package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.BallotRejected;
import io.gramme.node.cluster.transport.StrongMessage.ListAtHome;
import io.gramme.node.cluster.transport.StrongMessage.OwnerRequest;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.cluster.transport.StrongMessage.TakeoverReply;
import io.gramme.node.cluster.transport.StrongMessage.TakeoverRequest;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheck;
import io.gramme.node.cluster.transport.StrongMessage.VoteCheckReply;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;

/** Serializes the messages for strong keys. The field order must never change. */
final class StrongWire {
    private static final int BALLOT_BYTES = 32;

    private StrongWire() {}

    private static void writeHeader(Output output, OwnerRequest request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.replicaSetVersion().ringEpoch());
    }

    static void writePrepare(Output output, Prepare prepare) {
        writeHeader(output, prepare);
        writeBallot(output, prepare.ballot());
        Key key = prepare.key();
        output.writeBoolean(key != null);
        if (key != null) {
            BoundedInput.writeKey(output, key);
        }
        BoundedInput.writeReplicaSetAge(output, prepare.replicaSetVersion());
    }

    static Prepare readPrepare(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        StrongBallot ballot = readBallot(input);
        Key key = BoundedInput.readFlag(input) ? BoundedInput.readKey(input) : null;
        return new Prepare(partition, BoundedInput.readReplicaSetVersion(input, ring), ballot, key);
    }

    static void writePromise(Output output, Promise promise) {
        output.writeBoolean(promise.isVoting());
        output.writeVarLong(promise.purgeHorizon(), true);
        BoundedInput.writeBytes(output, promise.record());
    }

    static Promise readPromise(Input input) {
        return new Promise(BoundedInput.readFlag(input), input.readVarLong(true), BoundedInput.readBody(input));
    }

    static void writeAccept(Output output, Accept accept) {
        writeHeader(output, accept);
        BoundedInput.writeKey(output, accept.key());
        BoundedInput.writeBytes(output, accept.record());
        output.writeBoolean(accept.addsNoData());
        BoundedInput.writeReplicaSetAge(output, accept.replicaSetVersion());
    }

    static Accept readAccept(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        Key key = BoundedInput.readKey(input);
        byte[] record = BoundedInput.readBody(input);
        boolean addsNoData = BoundedInput.readFlag(input);
        return new Accept(partition, BoundedInput.readReplicaSetVersion(input, ring), key, record, addsNoData);
    }

    static void writeRejected(Output output, BallotRejected rejected) {
        writeBallot(output, rejected.ballot());
    }

    static BallotRejected readRejected(Input input) {
        return new BallotRejected(readBallot(input));
    }

    static void writeVoteCheck(Output output, VoteCheck check) {
        writeHeader(output, check);
        BoundedInput.writeKey(output, check.key());
        output.writeLong(check.versionHash());
        BoundedInput.writeReplicaSetAge(output, check.replicaSetVersion());
    }

    static VoteCheck readVoteCheck(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        Key key = BoundedInput.readKey(input);
        long versionHash = input.readLong();
        return new VoteCheck(partition, BoundedInput.readReplicaSetVersion(input, ring), key, versionHash);
    }

    static void writeCheckReply(Output output, VoteCheckReply reply) {
        output.writeBoolean(reply.matches());
    }

    static VoteCheckReply readCheckReply(Input input) {
        return new VoteCheckReply(BoundedInput.readFlag(input));
    }

    static void writePropose(Output output, Propose propose) {
        writeHeader(output, propose);
        BoundedInput.writeKey(output, propose.key());
        BoundedInput.writeBytes(output, propose.body());
        output.writeBoolean(propose.relayed());
        BoundedInput.writeReplicaSetAge(output, propose.replicaSetVersion());
    }

    static Propose readPropose(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        Key key = BoundedInput.readKey(input);
        byte[] body = BoundedInput.readBody(input);
        boolean relayed = BoundedInput.readFlag(input);
        return new Propose(partition, BoundedInput.readReplicaSetVersion(input, ring), key, body, relayed);
    }

    static void writeList(Output output, ListAtHome list) {
        BoundedInput.writeBytes(output, list.body());
    }

    static ListAtHome readList(Input input) {
        return new ListAtHome(BoundedInput.readBody(input));
    }

    static void writeTakeover(Output output, TakeoverRequest request) {
        BoundedInput.writeEpoch(output, request.since());
    }

    static TakeoverRequest readTakeover(Input input) {
        return new TakeoverRequest(BoundedInput.readEpoch(input));
    }

    static void writeTakeoverReply(Output output, TakeoverReply reply) {
        BoundedInput.writeBytes(output, reply.partitions());
    }

    static TakeoverReply readTakeoverReply(Input input) {
        return new TakeoverReply(BoundedInput.readBody(input));
    }

    private static void writeBallot(Output output, StrongBallot ballot) {
        ByteSink sink = new ByteSink(BALLOT_BYTES);
        ballot.write(sink);
        BoundedInput.writeBytes(output, sink.toByteArray());
    }

    private static StrongBallot readBallot(Input input) {
        try {
            ByteSource source = new ByteSource(BoundedInput.bytes(input, BALLOT_BYTES), 0);
            StrongBallot ballot = StrongBallot.read(source);
            source.requireEnd();
            return ballot;
        } catch (MalformedRecordException e) {
            throw new KryoException("invalid ballot", e);
        }
    }
}
