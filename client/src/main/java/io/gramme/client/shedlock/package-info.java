/** A thread-safe lock provider for ShedLock, which is an optional dependency that the application provides. */
@NullMarked
package io.gramme.client.shedlock;

import org.jspecify.annotations.NullMarked;
