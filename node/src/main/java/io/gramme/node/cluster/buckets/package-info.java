/**
 * Bucket settings, kept in a replicated metadata map and versioned per setting by a hybrid logical clock timestamp.
 *
 * <p>Invariants: a bucket without settings uses the defaults and does not have to be created; {@code siblings} is
 * immutable once set.
 *
 * <p>Thread rule: the registry is confined to the control loop; {@link io.gramme.node.cluster.buckets.BucketSettings}
 * may be read on any thread.
 */
@NullMarked
package io.gramme.node.cluster.buckets;

import org.jspecify.annotations.NullMarked;
