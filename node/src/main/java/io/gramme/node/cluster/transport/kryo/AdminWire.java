package io.gramme.node.cluster.transport.kryo;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import io.gramme.node.cluster.transport.AdminMessage.Explain;
import io.gramme.node.cluster.transport.AdminMessage.Explained;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminReply;
import io.gramme.node.cluster.transport.AdminMessage.ForwardedAdminRequest;
import io.gramme.node.cluster.transport.AdminMessage.Scan;
import io.gramme.node.cluster.transport.AdminMessage.ScanNames;
import io.gramme.node.cluster.transport.AdminMessage.Scanned;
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
        return new Explain(partition, BoundedInput.key(input));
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
        BoundedInput.writeEpoch(output, scan.setVersion().ring());
        BoundedInput.writeBytes(output, scan.from());
        BoundedInput.writeBytes(output, scan.to());
        output.writeBoolean(scan.reverse());
        output.writeVarInt(scan.limit(), true);
        output.writeBoolean(scan.records());
        BoundedInput.writeSetAge(output, scan.setVersion());
    }

    static ScanNames readScanNames(Input input) {
        int partition = input.readVarInt(true);
        Epoch ring = BoundedInput.epoch(input);
        byte[] from = BoundedInput.bytes(input, ScanNames.MAX_BOUND_BYTES);
        byte[] to = BoundedInput.bytes(input, ScanNames.MAX_BOUND_BYTES);
        boolean reverse = BoundedInput.flag(input);
        int limit = input.readVarInt(true);
        boolean records = BoundedInput.flag(input);
        return new ScanNames(partition, BoundedInput.readSetVersion(input, ring), from, to, reverse, limit, records);
    }

    static void writeScanned(Output output, Scanned reply) {
        BoundedInput.writeBytes(output, reply.body());
    }

    static Scanned readScanned(Input input) {
        return new Scanned(BoundedInput.body(input));
    }

    static void writeExplained(Output output, Explained reply) {
        BoundedInput.writeBytes(output, reply.body());
    }

    static Explained readExplained(Input input) {
        return new Explained(BoundedInput.body(input));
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
        return new ForwardedAdminReply(head, BoundedInput.body(input));
    }
}
