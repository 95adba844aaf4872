/** The commands that show the usage of buckets, and drop them. They run on the command's thread. */
@NullMarked
package io.gramme.cli.tenants;

import org.jspecify.annotations.NullMarked;
