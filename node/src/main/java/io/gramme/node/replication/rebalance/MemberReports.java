package io.gramme.node.replication.rebalance;

import io.gramme.node.cluster.transport.TransferMessage.MovesState;
import io.gramme.ring.Ring;
import java.util.Map;
import java.util.Set;

/**
 * The members' responses to a progress poll.
 *
 * @param ring the ring in use at the start of the poll
 * @param live the members that counted as alive then
 * @param states by node index; members without a recent response are absent
 */
record MemberReports(Ring ring, Set<Integer> live, Map<Integer, MovesState> states) {}
