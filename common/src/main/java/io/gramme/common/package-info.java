/**
 * Code that the node, the SDK and the CLI share. It depends only on the JDK. These packages are internal to Gramme
 * and may change in any release.
 */
@NullMarked
package io.gramme.common;

import org.jspecify.annotations.NullMarked;
