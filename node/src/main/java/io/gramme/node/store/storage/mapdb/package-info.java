/**
 * The index's sorted runs, stored as files of MapDB's {@code SortedTableMap}. This is the only package that depends on
 * MapDB.
 *
 * <p>A run consists of two files. {@code NAME.run} is the output of MapDB's sorted sink: pages of 64 KiB with nodes of
 * at most 32 entries. {@code NAME.side} adds the page checksums (CRC32C), the first key of each page and a Bloom
 * filter. It also holds the three counters that MapDB would write back to the first page. Files are never modified in
 * place, so the reading volume overlays those counters instead. From feature level 6, the bytes that all entries
 * of a table node share are stored once ({@link io.gramme.node.store.storage.mapdb.MaskedEntryColumn}).
 *
 * <p>Invariants: after a run is opened, each page's checksum is verified before any of its bytes are interpreted. A
 * corrupt side file makes the whole run unreadable. A corrupt page is reported as damage, never as a miss.
 *
 * <p>Thread rule: an open run is confined to one thread. The files are immutable, so each thread opens its own.
 */
@NullMarked
package io.gramme.node.store.storage.mapdb;

import org.jspecify.annotations.NullMarked;
