/**
 * The terms of secondary indexes: their extraction from records, their order, and the conditions of a find (decision
 * 74). Pure and immutable.
 */
@NullMarked
package io.gramme.node.store.terms;

import org.jspecify.annotations.NullMarked;
