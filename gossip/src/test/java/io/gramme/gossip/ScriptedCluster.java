package io.gramme.gossip;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * A few state machines named a, b, c on a deterministic network: every packet takes 1 ms, and every exchange 2 ms.
 * Records their actions as plain text.
 */
final class ScriptedCluster {
    private final SimNetwork network = new SimNetwork(1, GossipConfig.lan());
    private final List<String> transcript = new ArrayList<>();
    private final Set<String> cutLinks = new HashSet<>();
    private boolean recordingPaused;

    ScriptedCluster() {
        network.fixedDelays = true;
        network.link = (from, to) -> !cutLinks.contains(name(from) + name(to));
        network.listener = this::recordEffect;
    }

    List<String> execute(String[] args) {
        transcript.clear();
        SimNode node = args.length > 1 && args[1].length() == 1 ? node(args[1]) : null;
        switch (args[0]) {
            case "start" ->
                node.start(Arrays.stream(args)
                        .skip(2)
                        .map(name -> node(name).address)
                        .toList());
            case "run" -> network.run(Long.parseLong(args[1]));
            case "quietly" -> runUnrecorded(Long.parseLong(args[1]));
            case "kill" -> node.kill();
            case "stall" -> node.stall(Long.parseLong(args[2]));
            case "cut" -> cutLinks.add(args[1] + args[2]);
            case "mend" -> cutLinks.remove(args[1] + args[2]);
            case "unhealthy" -> node.applyEffects(node.gossip.onHealth(network.now(), false), null);
            case "healthy" -> node.applyEffects(node.gossip.onHealth(network.now(), true), null);
            case "leave" -> node.applyEffects(node.gossip.onLeave(network.now()), null);
            case "copy" -> startCopy(node, args[2]);
            case "members" -> recordMembers(node);
            default -> throw new IllegalArgumentException(String.join(" ", args));
        }
        return transcript;
    }

    private void runUnrecorded(long millis) {
        recordingPaused = true;
        network.run(millis);
        recordingPaused = false;
    }

    /** A process on a copy of the node's disk starts under another name. */
    private void startCopy(SimNode node, String name) {
        SimNode clone = node(name);
        clone.id = node.id;
        clone.bootCounter = node.bootCounter;
        clone.startWithNonce(
                4711,
                network.nodes.stream()
                        .filter(other -> other != clone)
                        .map(seed -> seed.address)
                        .toList(),
                List.of());
    }

    private void recordMembers(SimNode node) {
        for (MemberView view : node.gossip.members()) {
            transcript.add("  " + view.meta().name() + " " + view.state().name().toLowerCase(Locale.ROOT) + "@"
                    + view.incarnation() + " boot " + view.process().bootCounter());
        }
    }

    private SimNode node(String name) {
        int number = name.charAt(0) - 'a';
        while (network.nodes.size() <= number) {
            network.add(network.nodes.size());
        }
        return network.nodes.get(number);
    }

    private static String name(SimNode node) {
        return String.valueOf((char) ('a' + node.number));
    }

    private String name(NodeId id) {
        return network.nodes.stream()
                .filter(node -> node.id.equals(id))
                .map(ScriptedCluster::name)
                .findFirst()
                .orElse("?");
    }

    private String name(Address address) {
        return network.nodes.stream()
                .filter(node -> node.address.equals(address))
                .map(ScriptedCluster::name)
                .findFirst()
                .orElse("?");
    }

    private void recordEffect(SimNode node, Effect effect) {
        if (recordingPaused) {
            return;
        }
        String text = switch (effect.kind()) {
            case SEND_DATAGRAM -> describeDatagram((Effect.SendDatagram) effect);
            case EXCHANGE_STATE -> "exchange state with " + name(((Effect.ExchangeState) effect).to());
            case SEND_STATE -> "reply with state";
            case TCP_PING -> "tcp ping " + name(((Effect.TcpPing) effect).to());
            case MEMBER_CHANGED -> changed((Effect.MemberChanged) effect);
            case MEMBER_FORGOTTEN ->
                "forgets " + name(((Effect.MemberForgotten) effect).last().node());
            case ANNOUNCEMENT_CHANGED -> "hears " + ((Effect.AnnouncementChanged) effect).announcement();
            case RESTORED_DISK_DETECTED ->
                "is told of a greater self by " + name(((Effect.RestoredDiskDetected) effect).reporter());
            case REFUSED ->
                "is refused by " + name(((Effect.Refused) effect).reporter()) + ": "
                        + ((Effect.Refused) effect).verdict();
            case IDENTITY_CONFLICT ->
                "alarm: two processes are "
                        + name(((Effect.IdentityConflict) effect).known().node()) + ", the new node is "
                        + ((Effect.IdentityConflict) effect).verdict();
            case FOREIGN_CLUSTER_DETECTED -> "alarm: another cluster";
        };
        transcript.add(String.format(Locale.ROOT, "%7d %s %s", network.now(), name(node), text));
    }

    private String changed(Effect.MemberChanged change) {
        MemberView before = change.before();
        String current = name(change.after().node()) + " is " + describeState(change.after());
        return before == null ? current : current + ", was " + describeState(before);
    }

    private static String describeState(MemberView view) {
        return view.state().name().toLowerCase(Locale.ROOT) + "@"
                + view.process().bootCounter() + "." + view.incarnation();
    }

    private String describeDatagram(Effect.SendDatagram send) {
        Packet packet = PacketCodec.decode(send.bytes());
        StringBuilder text = new StringBuilder("-> " + name(send.to()) + " " + describeMessage(packet.message()));
        for (Delta delta : packet.deltas()) {
            text.append(" [")
                    .append(name(delta.node()))
                    .append(' ')
                    .append(delta.state().name().toLowerCase(Locale.ROOT));
            text.append('@').append(delta.process().bootCounter()).append('.').append(delta.incarnation());
            if (delta.state() == MemberState.SUSPECT || delta.state() == MemberState.DEAD) {
                text.append(" says ").append(name(delta.accuser()));
            }
            text.append(']');
        }
        return text.toString();
    }

    private String describeMessage(Message message) {
        return switch (message.kind()) {
            case UPDATES -> "news";
            case PING -> "ping " + name(((Message.Ping) message).target());
            case ACK -> "ack";
            case NACK -> "nack";
            case INDIRECT_PING -> "ask to ping " + name(((Message.IndirectPing) message).target());
            case INDIRECT_ACK ->
                "ack of " + name(((Message.IndirectAck) message).responder().node());
            case REFUSAL -> "refusal " + ((Message.Refusal) message).verdict();
        };
    }
}
