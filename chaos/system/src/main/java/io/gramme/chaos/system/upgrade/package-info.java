/**
 * Tests a rolling upgrade under load on real processes: {@code ./chaos/run upgrade}, which builds the older release
 * from the repository's history.
 */
package io.gramme.chaos.system.upgrade;
