/**
 * The contents of a backup: chains of commits, restorable times, verification and retention. Start at {@link
 * io.gramme.backup.catalog.Catalog}.
 *
 * <p>Thread rule: no clock or threads. Methods that take a repository block on its store; the others are pure.
 */
@NullMarked
package io.gramme.backup.catalog;

import org.jspecify.annotations.NullMarked;
