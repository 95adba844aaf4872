/**
 * Terminal output: text, tables, JSON, YAML and progress bars. Results go to stdout, everything else to stderr.
 */
@NullMarked
package io.gramme.cli.output;

import org.jspecify.annotations.NullMarked;
