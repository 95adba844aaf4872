/**
 * The store for S3-compatible services, and the only code that uses the AWS SDK.
 *
 * <p>Thread rule: thread-safe and blocking.
 */
@NullMarked
package io.gramme.backup.store.s3;

import org.jspecify.annotations.NullMarked;
