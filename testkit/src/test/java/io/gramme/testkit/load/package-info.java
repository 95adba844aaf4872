/**
 * The load generator for all tests on real processes, here and in {@code chaos/system}. A test supplies the operations;
 * this package paces, retries and measures them.
 */
package io.gramme.testkit.load;
