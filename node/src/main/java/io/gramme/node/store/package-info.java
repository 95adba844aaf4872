/**
 * The store layer: versioned records and their storage on one node. It may use only the {@code base} layer.
 */
@NullMarked
package io.gramme.node.store;

import org.jspecify.annotations.NullMarked;
