/**
 * Parsing of user input and wording of errors: durations, sizes, booleans, text encodings, file errors and spelling
 * suggestions. Nodes, clients and the CLI share these rules, so they all accept the same input. The classes are
 * stateless, and any thread may call them.
 */
@NullMarked
package io.gramme.common.text;

import org.jspecify.annotations.NullMarked;
