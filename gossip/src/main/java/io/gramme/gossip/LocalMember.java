package io.gramme.gossip;

/** This process's identity, published state and health. Confined to the state machine's thread. */
final class LocalMember {
    final GossipConfig config;
    final ClusterId cluster;
    final RandomSource random;
    final LocalHealth health = new LocalHealth();
    final MutableCounters counters = new MutableCounters();
    final Outbox outbox = new Outbox();

    final RegionMap regions;
    ProcessId process;
    MemberMetadata meta;
    DiskWatermarks marks;
    long incarnation;
    boolean leaving;
    /** Whether the host's event loops are making progress, which is required for acknowledging probes. */
    boolean healthy = true;
    /** The time of the last message from any other member, over UDP or TCP. */
    long lastContactMillis;

    private long lastSequence;

    LocalMember(GossipConfig config, InitialIdentity identity, RandomSource random) {
        this.config = config;
        this.cluster = identity.cluster();
        this.random = random;
        this.regions = new RegionMap(identity.process().node());
        this.process = identity.process();
        this.meta = identity.meta();
        this.marks = identity.marks();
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
