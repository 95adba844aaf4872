/**
 * The objects of a backup, and how they are named, compressed and encrypted. Start at {@link
 * io.gramme.backup.format.Repository}.
 *
 * <p>Thread rule: records are immutable. The repository is thread-safe and blocks on its store.
 */
@NullMarked
package io.gramme.backup.format;

import org.jspecify.annotations.NullMarked;
