/**
 * Stores Spring Session's HTTP sessions in Gramme, one key per session. Concurrent requests create siblings, which the
 * next reader merges attribute by attribute. {@link io.gramme.spring.session.StoredSession} defines the merge, and
 * {@link io.gramme.spring.session.GrammeSessionRepository} performs the reads and writes.
 * {@link io.gramme.spring.session.PrincipalIndex} keeps a collection of sessions for each principal name.
 *
 * <p>The clock and the source of randomness are injected. The repository is thread-safe; a session object is confined
 * to one request.
 */
@NullMarked
package io.gramme.spring.session;

import org.jspecify.annotations.NullMarked;
