/**
 * Commands that read and write keys and bucket settings, including export and import.
 */
@NullMarked
package io.gramme.cli.data;

import org.jspecify.annotations.NullMarked;
