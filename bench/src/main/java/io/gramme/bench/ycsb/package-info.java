/**
 * A long-lived YCSB client ({@link io.gramme.bench.ycsb.LoadClient}) and two bindings: the SDK, and plain HTTP over
 * keep-alive connections for both Gramme and the skeleton. Each load thread has its own binding instance. The Cassandra
 * binding is in {@code bench/cassandra}, because its driver needs a different Netty version.
 */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.ycsb;
