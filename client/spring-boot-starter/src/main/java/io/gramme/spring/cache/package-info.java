/**
 * Implements Spring's cache abstraction on Gramme. Each cache is a bucket that all processes of an application share.
 * Caches are thread-safe.
 */
@NullMarked
package io.gramme.spring.cache;

import org.jspecify.annotations.NullMarked;
