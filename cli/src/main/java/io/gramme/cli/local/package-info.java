/**
 * Node processes on this machine, and the development cluster of {@code gramme local}.
 */
@NullMarked
package io.gramme.cli.local;

import org.jspecify.annotations.NullMarked;
