/** The deterministic simulator, its workloads and its checkers. Each simulation is confined to one thread. */
@NullMarked
package io.gramme.chaos;

import org.jspecify.annotations.NullMarked;
