/**
 * Commands that operate a running cluster: ring changes, restarts, repair, snapshots and access tokens.
 */
@NullMarked
package io.gramme.cli.cluster;

import org.jspecify.annotations.NullMarked;
