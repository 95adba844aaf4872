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
final class Conversation {
    private final SimNetwork network = new SimNetwork(1, GossipConfig.lan());
    private final List<String> transcript = new ArrayList<>();
    private final Set<String> cut = new HashSet<>();
    private boolean silent;

    Conversation() {
        network.steadyDelays = true;
        network.link = (from, to) -> !cut.contains(name(from) + name(to));
        network.listener = this::recordEffect;
    }

    List<String> command(String[] args) {
        transcript.clear();
        SimNode node = args.length > 1 && args[1].length() == 1 ? node(args[1]) : null;
        switch (args[0]) {
            case "start" ->
                node.start(Arrays.stream(args)
                        .skip(2)
                        .map(name -> node(name).address)
                        .toList());
            case "run" -> network.run(Long.parseLong(args[1]));
            case "quietly" -> quietly(Long.parseLong(args[1]));
            case "kill" -> node.kill();
            case "stall" -> node.stall(Long.parseLong(args[2]));
            case "cut" -> cut.add(args[1] + args[2]);
            case "mend" -> cut.remove(args[1] + args[2]);
            case "unhealthy" -> node.applyEffects(node.gossip.onHealth(network.now(), false), null);
            case "healthy" -> node.applyEffects(node.gossip.onHealth(network.now(), true), null);
            case "leave" -> node.applyEffects(node.gossip.onLeave(network.now()), null);
            case "copy" -> copy(node, args[2]);
            case "members" -> members(node);
            default -> throw new IllegalArgumentException(String.join(" ", args));
        }
        return transcript;
    }

    private void quietly(long millis) {
        silent = true;
        network.run(millis);
        silent = false;
    }

    /** A process on a copy of the node's disk starts under another name. */
    private void copy(SimNode node, String name) {
        SimNode copied = node(name);
        copied.id = node.id;
        copied.bootCounter = node.bootCounter;
        copied.startAs(
                4711,
                network.nodes.stream()
                        .filter(one -> one != copied)
                        .map(one -> one.address)
                        .toList(),
                List.of());
    }

    private void members(SimNode node) {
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
                .map(Conversation::name)
                .findFirst()
                .orElse("?");
    }

    private String name(Address address) {
        return network.nodes.stream()
                .filter(node -> node.address.equals(address))
                .map(Conversation::name)
                .findFirst()
                .orElse("?");
    }

    private void recordEffect(SimNode at, Effect effect) {
        if (silent) {
            return;
        }
        String text = switch (effect.kind()) {
            case SEND_DATAGRAM -> datagram((Effect.SendDatagram) effect);
            case EXCHANGE_STATE -> "exchange state with " + name(((Effect.ExchangeState) effect).to());
            case REPLY_STATE -> "reply with state";
            case TCP_PING -> "tcp ping " + name(((Effect.TcpPing) effect).to());
            case MEMBER_CHANGED -> changed((Effect.MemberChanged) effect);
            case MEMBER_FORGOTTEN ->
                "forgets " + name(((Effect.MemberForgotten) effect).last().node());
            case ANNOUNCEMENT_CHANGED -> "hears " + ((Effect.AnnouncementChanged) effect).announcement();
            case TOLD_OF_GREATER_SELF ->
                "is told of a greater self by " + name(((Effect.RestoredDiskDetected) effect).by());
            case REFUSED ->
                "is refused by " + name(((Effect.Refused) effect).by()) + ": " + ((Effect.Refused) effect).verdict();
            case IDENTITY_CONFLICT ->
                "alarm: two processes are "
                        + name(((Effect.IdentityConflict) effect).known().node()) + ", the new node is "
                        + ((Effect.IdentityConflict) effect).verdict();
            case OTHER_CLUSTER_MET -> "alarm: another cluster";
        };
        transcript.add(String.format(Locale.ROOT, "%7d %s %s", network.now(), name(at), text));
    }

    private String changed(Effect.MemberChanged change) {
        MemberView before = change.before();
        String now = name(change.after().node()) + " is " + state(change.after());
        return before == null ? now : now + ", was " + state(before);
    }

    private static String state(MemberView view) {
        return view.state().name().toLowerCase(Locale.ROOT) + "@"
                + view.process().bootCounter() + "." + view.incarnation();
    }

    private String datagram(Effect.SendDatagram send) {
        Packet packet = PacketCodec.decode(send.bytes());
        StringBuilder text = new StringBuilder("-> " + name(send.to()) + " " + message(packet.message()));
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

    private String message(Message message) {
        return switch (message.kind()) {
            case NEWS -> "news";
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
