/**
 * Reads and writes certificates and private keys in PEM format. The classes are stateless; any thread may call them.
 */
@NullMarked
package io.gramme.common.pem;

import org.jspecify.annotations.NullMarked;
