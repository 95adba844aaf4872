package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.common.bytes.ByteSink;
import io.gramme.node.cluster.transport.StrongMessage.Accept;
import io.gramme.node.cluster.transport.StrongMessage.ListAtHome;
import io.gramme.node.cluster.transport.StrongMessage.Outbid;
import io.gramme.node.cluster.transport.StrongMessage.Peek;
import io.gramme.node.cluster.transport.StrongMessage.Peeked;
import io.gramme.node.cluster.transport.StrongMessage.Prepare;
import io.gramme.node.cluster.transport.StrongMessage.Promise;
import io.gramme.node.cluster.transport.StrongMessage.Propose;
import io.gramme.node.cluster.transport.StrongMessage.TakenOver;
import io.gramme.node.cluster.transport.StrongMessage.TakeoverRequest;
import io.gramme.node.cluster.transport.StrongMessage.ToOwner;
import io.gramme.node.store.causality.ByteSource;
import io.gramme.node.store.causality.MalformedRecordException;
import io.gramme.node.store.causality.StrongBallot;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;

/** Serializes the messages for strong keys. The field order must never change. */
final class StrongWire {
    private static final int BALLOT_BYTES = 32;

    private StrongWire() {}

    private static void writeHead(Output output, ToOwner request) {
        output.writeVarInt(request.partition(), true);
        BoundedInput.writeEpoch(output, request.setVersion().ring());
    }

    static void writePrepare(Output output, Prepare prepare) {
        writeHead(output, prepare);
        writeBallot(output, prepare.ballot());
        Key key = prepare.key();
        output.writeBoolean(key != null);
        if (key != null) {
            BoundedInput.writeKey(output, key);
        }
        BoundedInput.writeSetAge(output, prepare.setVersion());
    }

    static Prepare readPrepare(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.epoch(input);
        StrongBallot ballot = readBallot(input);
        Key key = BoundedInput.flag(input) ? BoundedInput.key(input) : null;
        return new Prepare(partition, BoundedInput.readSetVersion(input, ring), ballot, key);
    }

    static void writePromise(Output output, Promise promise) {
        output.writeBoolean(promise.votes());
        output.writeVarLong(promise.horizon(), true);
        BoundedInput.writeBytes(output, promise.record());
    }

    static Promise readPromise(Input input) {
        return new Promise(BoundedInput.flag(input), input.readVarLong(true), BoundedInput.body(input));
    }

    static void writeAccept(Output output, Accept accept) {
        writeHead(output, accept);
        BoundedInput.writeKey(output, accept.key());
        BoundedInput.writeBytes(output, accept.record());
        output.writeBoolean(accept.relief());
        BoundedInput.writeSetAge(output, accept.setVersion());
    }

    static Accept readAccept(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.epoch(input);
        Key key = BoundedInput.key(input);
        byte[] record = BoundedInput.body(input);
        boolean relief = BoundedInput.flag(input);
        return new Accept(partition, BoundedInput.readSetVersion(input, ring), key, record, relief);
    }

    static void writeOutbid(Output output, Outbid outbid) {
        writeBallot(output, outbid.ballot());
    }

    static Outbid readOutbid(Input input) {
        return new Outbid(readBallot(input));
    }

    static void writePeek(Output output, Peek peek) {
        writeHead(output, peek);
        BoundedInput.writeKey(output, peek.key());
        output.writeLong(peek.versionHash());
        BoundedInput.writeSetAge(output, peek.setVersion());
    }

    static Peek readPeek(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.epoch(input);
        Key key = BoundedInput.key(input);
        long versionHash = input.readLong();
        return new Peek(partition, BoundedInput.readSetVersion(input, ring), key, versionHash);
    }

    static void writePeeked(Output output, Peeked peeked) {
        output.writeBoolean(peeked.same());
    }

    static Peeked readPeeked(Input input) {
        return new Peeked(BoundedInput.flag(input));
    }

    static void writePropose(Output output, Propose propose) {
        writeHead(output, propose);
        BoundedInput.writeKey(output, propose.key());
        BoundedInput.writeBytes(output, propose.body());
        output.writeBoolean(propose.relayed());
        BoundedInput.writeSetAge(output, propose.setVersion());
    }

    static Propose readPropose(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.epoch(input);
        Key key = BoundedInput.key(input);
        byte[] body = BoundedInput.body(input);
        boolean relayed = BoundedInput.flag(input);
        return new Propose(partition, BoundedInput.readSetVersion(input, ring), key, body, relayed);
    }

    static void writeList(Output output, ListAtHome list) {
        BoundedInput.writeBytes(output, list.body());
    }

    static ListAtHome readList(Input input) {
        return new ListAtHome(BoundedInput.body(input));
    }

    static void writeTakeover(Output output, TakeoverRequest request) {
        BoundedInput.writeEpoch(output, request.since());
    }

    static TakeoverRequest readTakeover(Input input) {
        return new TakeoverRequest(BoundedInput.epoch(input));
    }

    static void writeTakenOver(Output output, TakenOver reply) {
        BoundedInput.writeBytes(output, reply.partitions());
    }

    static TakenOver readTakenOver(Input input) {
        return new TakenOver(BoundedInput.body(input));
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
            source.end();
            return ballot;
        } catch (MalformedRecordException malformed) {
            throw new KryoException("invalid ballot", malformed);
        }
    }
}
