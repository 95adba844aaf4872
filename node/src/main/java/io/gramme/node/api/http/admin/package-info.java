/**
 * The routes of the admin port: health, metrics, cluster state, plans and tasks. A request that names another node is
 * forwarded to it.
 *
 * <p>Thread rule: confined to the control loop.
 */
@NullMarked
package io.gramme.node.api.http.admin;

import org.jspecify.annotations.NullMarked;
