/**
 * Quorum arithmetic: preference lists, consistency levels, and the counting of responses by distinct nodes and owner
 * slots. Pure; instances are not thread-safe.
 */
@NullMarked
package io.gramme.node.replication.coordinator.quorum;

import org.jspecify.annotations.NullMarked;
