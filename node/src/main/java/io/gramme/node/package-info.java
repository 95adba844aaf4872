/**
 * A Gramme node. The sub-packages implement versioning, storage, request coordination, hinted handoff, anti-entropy,
 * ring changes, the peer transport and the HTTP APIs. Each states its own thread rule.
 */
@NullMarked
package io.gramme.node;

import org.jspecify.annotations.NullMarked;
