/** Single-threaded JMH benchmarks of the code on every request's path, and of the planner. */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.micro;
