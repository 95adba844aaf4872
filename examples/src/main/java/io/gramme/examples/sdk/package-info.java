/** The snippets of {@code docs/how-to/use-the-java-sdk.md}, kept here so that the build compiles and tests them. */
@NullMarked
package io.gramme.examples.sdk;

import org.jspecify.annotations.NullMarked;
