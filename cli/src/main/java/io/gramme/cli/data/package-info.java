/**
 * Commands that read and write keys and bucket settings, including export.
 */
@NullMarked
package io.gramme.cli.data;

import org.jspecify.annotations.NullMarked;
