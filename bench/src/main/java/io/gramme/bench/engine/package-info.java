/** Checks the durability of the storage engine in isolation, on a real disk. */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.engine;
