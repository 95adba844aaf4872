/**
 * A long-lived YCSB client ({@link io.gramme.bench.ycsb.LoadClient}) and two bindings: the SDK, and plain HTTP over
 * keep-alive connections. Each load thread has its own binding instance. The bindings
 * for other stores are in {@code bench/cassandra}, {@code bench/valkey} and {@code bench/etcd}, so that their client
 * libraries, some of which need a different Netty version, stay out of the build.
 */
@org.jspecify.annotations.NullMarked
package io.gramme.bench.ycsb;
