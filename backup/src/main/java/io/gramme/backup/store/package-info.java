/**
 * The places that hold a backup: a directory or an S3-compatible service. They know nothing of its format.
 *
 * <p>Thread rule: thread-safe and blocking.
 */
@NullMarked
package io.gramme.backup.store;

import org.jspecify.annotations.NullMarked;
