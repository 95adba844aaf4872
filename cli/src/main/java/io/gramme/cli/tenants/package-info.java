/** The commands that show what buckets use of a cluster, and drop them. They run on the command's thread. */
@NullMarked
package io.gramme.cli.tenants;

import org.jspecify.annotations.NullMarked;
