/**
 * A cluster that gets another release node by node while clients work, on real processes: {@code ./chaos/run upgrade}, which
 * builds the older release from the repository's history.
 */
package io.gramme.chaos.system.upgrade;
