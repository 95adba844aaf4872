/**
 * The base layer: ports to the environment, configuration, observability and overload protection. It uses no other
 * layer.
 */
@NullMarked
package io.gramme.node.base;

import org.jspecify.annotations.NullMarked;
