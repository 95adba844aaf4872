package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.AdminMessage.Explain;
import io.gramme.node.cluster.transport.AdminMessage.ExplainReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.ScanReply;
import io.gramme.ring.Epoch;
import io.gramme.ring.Key;

/** Serializes the admin messages. The field order must never change. */
final class AdminWire {
    private AdminWire() {}

    static void writeExplain(Output output, Explain explain) {
        output.writeVarInt(explain.partition(), true);
        BoundedInput.writeKey(output, explain.key());
    }

    static Explain readExplain(Input input) {
        int partition = input.readVarInt(true);
        return new Explain(partition, BoundedInput.readKey(input));
    }

    static void writeScan(Output output, Scan scan) {
        output.writeVarInt(scan.partition(), true);
        output.writeLong(scan.fromHash());
        output.writeVarInt(scan.limit(), true);
        BoundedInput.writeBytes(output, scan.bucket());
        BoundedInput.writeBytes(output, scan.prefix());
    }

    static Scan readScan(Input input) {
        int partition = input.readVarInt(true);
        long fromHash = input.readLong();
        int limit = input.readVarInt(true);
        byte[] bucket = BoundedInput.bytes(input, Key.MAX_BUCKET_BYTES);
        return new Scan(partition, fromHash, limit, bucket, BoundedInput.bytes(input, Key.MAX_KEY_BYTES));
    }

    static void writeScanNames(Output output, ScanNames scan) {
        output.writeVarInt(scan.partition(), true);
        BoundedInput.writeEpoch(output, scan.replicaSetVersion().ringEpoch());
        BoundedInput.writeBytes(output, scan.from());
        BoundedInput.writeBytes(output, scan.to());
        output.writeBoolean(scan.reverse());
        output.writeVarInt(scan.limit(), true);
        output.writeBoolean(scan.includeRecords());
        BoundedInput.writeReplicaSetAge(output, scan.replicaSetVersion());
    }

    static ScanNames readScanNames(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.readEpoch(input);
        byte[] from = BoundedInput.bytes(input, ScanNames.MAX_BOUND_BYTES);
        byte[] to = BoundedInput.bytes(input, ScanNames.MAX_BOUND_BYTES);
        boolean reverse = BoundedInput.readFlag(input);
        int limit = input.readVarInt(true);
        boolean includeRecords = BoundedInput.readFlag(input);
        return new ScanNames(
                partition, BoundedInput.readReplicaSetVersion(input, ring), from, to, reverse, limit, includeRecords);
    }

    static void writeScanReply(Output output, ScanReply reply) {
        BoundedInput.writeBytes(output, reply.body());
    }

    static ScanReply readScanReply(Input input) {
        return new ScanReply(BoundedInput.readBody(input));
    }

    static void writeExplainReply(Output output, ExplainReply reply) {
        BoundedInput.writeBytes(output, reply.body());
    }

    static ExplainReply readExplainReply(Input input) {
        return new ExplainReply(BoundedInput.readBody(input));
    }

    static void writeRequest(Output output, ForwardedAdminRequest request) {
        BoundedInput.writeBytes(output, request.head());
        BoundedInput.writeBytes(output, request.body());
    }

    static ForwardedAdminRequest readRequest(Input input) {
        byte[] head = BoundedInput.bytes(input, ForwardedAdminRequest.MAX_HEAD_BYTES);
        return new ForwardedAdminRequest(head, BoundedInput.bytes(input, ForwardedAdminRequest.MAX_BODY_BYTES));
    }

    static void writeReply(Output output, ForwardedAdminReply reply) {
        BoundedInput.writeBytes(output, reply.head());
        BoundedInput.writeBytes(output, reply.body());
    }

    static ForwardedAdminReply readReply(Input input) {
        byte[] head = BoundedInput.bytes(input, ForwardedAdminRequest.MAX_HEAD_BYTES);
        return new ForwardedAdminReply(head, BoundedInput.readBody(input));
    }
}
