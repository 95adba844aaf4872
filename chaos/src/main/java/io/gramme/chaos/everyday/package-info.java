/**
 * Small programs that rely on the guarantees for default settings, in runs with at most one everyday fault at a time: a
 * crash, a pause, a restart, a cut or a full disk. Each program has its own key, and judges only the responses.
 *
 * <p>Thread rule: each run is confined to one thread.
 */
@NullMarked
package io.gramme.chaos.everyday;

import org.jspecify.annotations.NullMarked;
