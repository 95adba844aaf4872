/**
 * The routes of the data port: values, buckets, lists, batches, and the ring for clients.
 *
 * <p>Thread rule: each shard has its own instances, confined to its event loop.
 */
@NullMarked
package io.gramme.node.api.http.data;

import org.jspecify.annotations.NullMarked;
