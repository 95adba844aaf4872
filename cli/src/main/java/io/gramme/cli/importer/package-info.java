/**
 * The command {@code gramme import}, which loads exports and ordinary CSV, TSV and JSON files. The command's thread
 * reads the input several times: to check it, to find the last record of each key, and to write. Responses arrive on
 * the client's event loops.
 */
@NullMarked
package io.gramme.cli.importer;

import org.jspecify.annotations.NullMarked;
