/**
 * The API layer: HTTP routes, client streams and the audit log. It may use every layer except {@code app}.
 */
@NullMarked
package io.gramme.node.api;

import org.jspecify.annotations.NullMarked;
