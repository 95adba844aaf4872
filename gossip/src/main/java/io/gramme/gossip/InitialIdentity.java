package io.gramme.gossip;

/** This process's identity, meta and marks at startup. */
public record InitialIdentity(ClusterId cluster, ProcessId process, MemberMetadata meta, DiskWatermarks marks) {}
