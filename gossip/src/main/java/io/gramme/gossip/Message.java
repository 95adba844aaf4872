package io.gramme.gossip;

/** The main message of a datagram. Changes can be piggybacked on any kind. The codes must never change. */
sealed interface Message {
    Kind kind();

    enum Kind implements WireEnum {
        UPDATES(0),
        PING(1),
        ACK(2),
        NACK(3),
        INDIRECT_PING(4),
        INDIRECT_ACK(5),
        REFUSAL(6);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        @Override
        public int code() {
            return code;
        }
    }

    /** Carries only piggybacked changes. */
    record Updates() implements Message {
        @Override
        public Kind kind() {
            return Kind.UPDATES;
        }
    }

    /** A direct probe. It names its target, so that a different process at the address can identify itself. */
    record Ping(long sequence, NodeId target, long bootCounter) implements Message {
        @Override
        public Kind kind() {
            return Kind.PING;
        }
    }

    /** Acknowledges a ping. The packet header identifies the responding process. */
    record Ack(long sequence) implements Message {
        @Override
        public Kind kind() {
            return Kind.ACK;
        }
    }

    /** Reports that the helper is reachable but has no ack from the target yet (Lifeguard §IV-A). */
    record Nack(long sequence) implements Message {
        @Override
        public Kind kind() {
            return Kind.NACK;
        }
    }

    /** Requests that the recipient ping a member on the sender's behalf. */
    record IndirectPing(long sequence, NodeId target, long bootCounter, Address address) implements Message {
        @Override
        public Kind kind() {
            return Kind.INDIRECT_PING;
        }
    }

    /** Relays the ack of an indirect ping and names the process that responded. */
    record IndirectAck(long sequence, ProcessId responder) implements Message {
        @Override
        public Kind kind() {
            return Kind.INDIRECT_ACK;
        }
    }

    /** Notifies a process that its claim to a node's identity is rejected. */
    record Refusal(ProcessId refused, ProcessId known, Effect.CloneVerdict verdict) implements Message {
        @Override
        public Kind kind() {
            return Kind.REFUSAL;
        }
    }
}
