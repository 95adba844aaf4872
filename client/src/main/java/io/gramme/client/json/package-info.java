/**
 * A minimal JSON reader and writer for node responses and requests. This package is internal and not meant for
 * applications.
 *
 * <p>It shortens startup by loading no JSON library, and applications that store no JSON do not need one. It performs
 * no I/O. {@code Json} is immutable; {@code JsonObject} is not thread-safe.
 */
@NullMarked
package io.gramme.client.json;

import org.jspecify.annotations.NullMarked;
