/**
 * Mergeable JSON documents: patches, their effect on a record's entries, the value that a reader sees, and folding
 * (decision record 0069). Everything here is pure and has no thread of its own.
 */
@NullMarked
package io.gramme.node.store.document;

import org.jspecify.annotations.NullMarked;
