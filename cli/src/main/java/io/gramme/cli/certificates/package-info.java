/**
 * Issues standard X.509 certificates for clusters that have no certificate authority of their own. This is the only
 * package that uses Bouncy Castle, because the JDK has no public API for signing certificates. Keys and signatures come
 * from the JDK. The classes have no mutable state.
 */
@NullMarked
package io.gramme.cli.certificates;

import org.jspecify.annotations.NullMarked;
