/**
 * The Merkle trees for anti-entropy. Each partition replica has an off-heap tree of keyed sums and counts over its (key
 * hash, version hash) pairs. Trees are updated incrementally and compared by root, branches and leaves. The package is
 * pure and depends only on the JDK.
 *
 * <p>Invariant: a tree depends only on its set of pairs, not on the order of changes.
 *
 * <p>Thread rule: a tree is confined to its shard's event loop.
 */
@NullMarked
package io.gramme.node.store.tree;

import org.jspecify.annotations.NullMarked;
