/**
 * Opens the store of a location. It knows every kind of store, and no other package depends on it.
 *
 * <p>Thread rule: thread-safe and blocking.
 */
@NullMarked
package io.gramme.backup;

import org.jspecify.annotations.NullMarked;
