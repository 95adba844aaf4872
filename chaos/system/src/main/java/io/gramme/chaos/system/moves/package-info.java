/**
 * Measures rebalancing under load on real processes: {@code ./chaos/run moves}. The build does not run it, because a
 * pass takes minutes and its figures are meaningful only on an idle machine.
 */
package io.gramme.chaos.system.moves;
