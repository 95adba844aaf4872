/**
 * The primitives of Gramme's binary formats: records, rings, gossip packets and Paxos messages. Use them for new
 * formats too. An instance belongs to one thread.
 */
@NullMarked
package io.gramme.common.bytes;

import org.jspecify.annotations.NullMarked;
