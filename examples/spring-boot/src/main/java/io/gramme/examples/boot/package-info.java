/**
 * A Spring Boot shop that keeps prices in a cache, baskets in documents and orders in collections. Its beans are
 * thread-safe.
 */
package io.gramme.examples.boot;
