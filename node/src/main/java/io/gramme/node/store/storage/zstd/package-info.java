/**
 * The adapter that compresses the blocks of packed segments. This is the only package that depends on zstd-jni.
 *
 * <p>Thread rule: everything is thread-safe.
 */
@NullMarked
package io.gramme.node.store.storage.zstd;

import org.jspecify.annotations.NullMarked;
