/**
 * Durable storage for the audit log of operators' changes.
 *
 * <p>Invariants: a written line survives a crash intact. The total size of the files is bounded. A failed write stops
 * nothing else.
 *
 * <p>Thread rule: any thread may append and read; one executor does the I/O.
 */
@NullMarked
package io.gramme.node.api.audit;

import org.jspecify.annotations.NullMarked;
