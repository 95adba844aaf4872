package io.gramme.gossip;

import io.gramme.common.bytes.ByteSink;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** One state machine under test at node 0, with synthetic packets from the other members. */
final class SingleNodeFixture {
    /** A datagram that the machine sent. */
    record SentDatagram(long atMillis, Address to, Packet packet) {}

    final List<SentDatagram> sent = new ArrayList<>();
    final List<Effect> effects = new ArrayList<>();
    final Envelope envelope = new Envelope(SimNetwork.CLUSTER, SimNetwork.SECRETS);
    final Gossip gossip;
    long now;
    private long wakeAtMillis;

    SingleNodeFixture() {
        this(GossipConfig.lan());
    }

    SingleNodeFixture(GossipConfig config) {
        this(config, SimNetwork.SECRETS);
    }

    SingleNodeFixture(GossipConfig config, Secrets secrets) {
        Random random = new Random(1);
        gossip = new Gossip(
                config,
                new InitialIdentity(SimNetwork.CLUSTER, process(0), meta(0), marks()),
                secrets,
                random::nextInt);
        recordStep(gossip.onStart(now, List.of(), List.of()));
    }

    static DiskWatermarks marks() {
        return new DiskWatermarks(1, 10, 100);
    }

    static Address address(int number) {
        return new Address("10.0.0." + (number + 1), 7000);
    }

    static MemberMetadata meta(int number) {
        Address peer = address(number);
        return new MemberMetadata(
                "n" + number,
                peer,
                new Address(peer.host(), 8080),
                new Address(peer.host(), 8081),
                "z",
                100,
                RingVersionId.NONE,
                1,
                0);
    }

    static ProcessId process(int number) {
        return new ProcessId(new NodeId(7, number + 1), 1, 1_000 + number);
    }

    static Delta alive(int number, long incarnation) {
        return Delta.alive(process(number), incarnation, new Delta.Profile(meta(number), marks()));
    }

    static Delta suspect(int number, long incarnation, int accuser) {
        return Delta.accusation(
                process(number),
                incarnation,
                MemberState.SUSPECT,
                process(accuser).node());
    }

    static Delta dead(int number, long incarnation, int accuser) {
        return Delta.accusation(
                process(number), incarnation, MemberState.DEAD, process(accuser).node());
    }

    void recordStep(Step step) {
        wakeAtMillis = step.wakeAtMillis();
        effects.addAll(step.effects());
        for (Effect effect : step.effects()) {
            if (effect instanceof Effect.SendDatagram datagram) {
                sent.add(new SentDatagram(now, datagram.to(), PacketCodec.decode(datagram.bytes())));
            }
        }
    }

    /** Adds the members 1 to count as alive. */
    SingleNodeFixture withMembers(int count) {
        for (int number = 1; number <= count; number++) {
            receiveDeltas(number, alive(number, 0));
        }
        return this;
    }

    void receiveDeltas(int from, Delta... deltas) {
        receive(from, new Message.Updates(), deltas);
    }

    void receive(int from, Message message, Delta... deltas) {
        recordStep(gossip.onDatagram(now, address(from), bytes(process(from), message, deltas)));
    }

    byte[] bytes(ProcessId sender, Message message, Delta... deltas) {
        return bytes(envelope, sender, message, deltas);
    }

    static byte[] bytes(Envelope signer, ProcessId sender, Message message, Delta... deltas) {
        ByteSink out = signer.begin(Envelope.MessageType.DATAGRAM, 256);
        PacketCodec.writeHeader(out, sender, marks(), message);
        out.varint(deltas.length);
        for (Delta delta : deltas) {
            FieldCodec.write(out, delta);
        }
        out.varint(0);
        return signer.seal(out);
    }

    void run(long millis) {
        long endMillis = now + millis;
        while (wakeAtMillis <= endMillis) {
            now = Math.max(now, wakeAtMillis);
            recordStep(gossip.onTick(now));
        }
        now = endMillis;
    }

    /** Advances time, while all but the unresponsive members acknowledge each direct ping at once. */
    void runWithAcks(long millis, Integer... unresponsive) {
        long endMillis = now + millis;
        List<Integer> unresponsiveList = List.of(unresponsive);
        while (wakeAtMillis <= endMillis) {
            now = Math.max(now, wakeAtMillis);
            int sentBefore = sent.size();
            recordStep(gossip.onTick(now));
            for (SentDatagram datagram : List.copyOf(sent.subList(sentBefore, sent.size()))) {
                if (datagram.packet.message() instanceof Message.Ping ping
                        && !unresponsiveList.contains(number(ping.target()))) {
                    receive(number(ping.target()), new Message.Ack(ping.sequence()));
                }
            }
        }
        now = endMillis;
    }

    static int number(NodeId node) {
        return (int) node.low() - 1;
    }

    MemberState state(int number) {
        return gossip.member(process(number).node()).map(MemberView::state).orElse(null);
    }

    <M extends Message> List<M> messages(Class<M> kind) {
        return sent.stream()
                .map(datagram -> datagram.packet.message())
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    Stream<Delta> sentDeltasAbout(int number) {
        return sent.stream()
                .flatMap(datagram -> datagram.packet.deltas().stream())
                .filter(delta -> delta.process().equals(process(number)));
    }

    long countSentDeltas(ProcessId process) {
        return sent.stream()
                .flatMap(datagram -> datagram.packet.deltas().stream())
                .filter(delta -> delta.process().equals(process))
                .count();
    }

    void clearRecorded() {
        sent.clear();
        effects.clear();
    }
}
