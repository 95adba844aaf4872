/** Checks of a store that the engine's tests and the simulator share. They run between two event loop tasks. */
@NullMarked
package io.gramme.node.store.storage.sim;

import org.jspecify.annotations.NullMarked;
