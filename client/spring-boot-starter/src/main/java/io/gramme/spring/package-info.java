/** The thread-safe Java serialization codec that caches and sessions share. */
@NullMarked
package io.gramme.spring;

import org.jspecify.annotations.NullMarked;
