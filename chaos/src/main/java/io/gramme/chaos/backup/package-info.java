/**
 * Runs real backup agents beside a simulated cluster, and checks what their backup restores.
 *
 * <p>Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.backup;

import org.jspecify.annotations.NullMarked;
