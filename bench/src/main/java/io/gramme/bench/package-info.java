/** Benchmarks: YCSB bindings and side-by-side comparisons with other stores. Not shipped. */
@NullMarked
package io.gramme.bench;

import org.jspecify.annotations.NullMarked;
