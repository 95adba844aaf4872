/**
 * Access to a cluster: selecting it by flags or profile, credentials, HTTP requests and the SDK client.
 */
@NullMarked
package io.gramme.cli.api;

import org.jspecify.annotations.NullMarked;
