/** Arithmetic on delays. The types are immutable and read no clock. */
@NullMarked
package io.gramme.common.time;

import org.jspecify.annotations.NullMarked;
