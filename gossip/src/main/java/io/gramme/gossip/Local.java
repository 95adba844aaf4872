package io.gramme.gossip;

/** This process's identity, published state and health. Confined to the state machine's thread. */
final class Local {
    final GossipConfig config;
    final ClusterId cluster;
    final RandomSource random;
    final LocalHealth health = new LocalHealth();
    final MutableCounters counters = new MutableCounters();
    final Outbox outbox = new Outbox();

    final RegionMap regions;
    ProcessId process;
    Meta meta;
    Marks marks;
    long incarnation;
    boolean leaving;
    /** Whether the host's event loops are making progress, which is required for acknowledging probes. */
    boolean healthy = true;
    /** The time of the last message from any other member, over UDP or TCP. */
    long lastContactMillis;

    private long lastSequence;

    Local(GossipConfig config, Self self, RandomSource random) {
        this.config = config;
        this.cluster = self.cluster();
        this.random = random;
        this.regions = new RegionMap(self.process().node());
        this.process = self.process();
        this.meta = self.meta();
        this.marks = self.marks();
    }

    NodeId node() {
        return process.node();
    }

    /** Returns a probe sequence number that is unique within this process. */
    long nextSequence() {
        return ++lastSequence;
    }

    Delta delta() {
        return leaving
                ? Delta.accusation(process, incarnation, MemberState.LEFT, node())
                : Delta.alive(process, incarnation, new Delta.Profile(meta, marks));
    }

    FullState.Entry entry() {
        return new FullState.Entry(
                process, incarnation, leaving ? MemberState.LEFT : MemberState.ALIVE, new Delta.Profile(meta, marks));
    }

    MemberView view() {
        MemberState state = leaving ? MemberState.LEFT : MemberState.ALIVE;
        return new MemberView(process, incarnation, state, meta, marks, 0, LinkState.GOOD, false);
    }
}
