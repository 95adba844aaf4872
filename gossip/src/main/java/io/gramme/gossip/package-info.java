/**
 * Membership and failure detection: SWIM (Das, Gupta, Motivala 2002) with suspicion and Lifeguard (Dadgar, Phillips,
 * Currey 2017), implemented as one state machine, {@link io.gramme.gossip.Gossip}. It depends only on the JDK and
 * {@code common.bytes}, and performs no I/O: the host application supplies time and randomness, and executes the
 * returned effects.
 *
 * <p>Invariants: a member's entry only grows in the order (boot counter, incarnation, state); only a process itself
 * creates its alive entries; a message that is not signed with the cluster's key is never parsed; a datagram never
 * exceeds 1200 bytes; every table, queue and message is bounded.
 *
 * <p>The protocol deviates from memberlist to fix faults that simulations revealed:
 *
 * <ul>
 *   <li>An accusation with a higher incarnation starts a new suspicion. As a confirmation, it would inherit the old
 *       timeout and declare live members dead.
 *   <li>A suspect is probed once more before its timeout expires.
 *   <li>An event that is a second late indicates a local pause, and the paused member accuses no peer for that period.
 *   <li>A suspected member that sends a packet is notified of the suspicion.
 *   <li>An isolated member contacts its seeds every second, which reunites the cluster after a network partition.
 *   <li>The first push-pull happens within five seconds.
 * </ul>
 *
 * <p>In a cluster with regions, only a member's own region can make it suspect there, and indirect probes use helpers
 * of the prober's region ({@code RegionMap}).
 *
 * <p>A signed packet can be replayed. A replay cannot restore an older entry, but an old ack may count for a probe in
 * flight.
 *
 * <p>Each state machine is confined to one thread. The records are immutable and may be shared.
 */
@NullMarked
package io.gramme.gossip;

import org.jspecify.annotations.NullMarked;
