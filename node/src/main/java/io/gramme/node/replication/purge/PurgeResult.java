package io.gramme.node.replication.purge;

import io.gramme.node.replication.purge.LeftoversPoll.Blocked;
import org.jspecify.annotations.Nullable;

/**
 * The result of a purge round.
 *
 * @param purged records removed from every owner
 * @param trimmed version vectors trimmed on every owner
 * @param remaining records that remain for a later round
 * @param firstObstacle the first obstacle, or {@code null} if nothing remains
 */
record PurgeResult(
        int purged, int trimmed, int remaining, @Nullable Blocked firstObstacle) {}
