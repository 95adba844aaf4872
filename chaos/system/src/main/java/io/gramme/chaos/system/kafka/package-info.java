/**
 * The connector's plugin archive in a real Kafka broker and Connect worker, under faults: {@code ./chaos/run kafka}.
 */
package io.gramme.chaos.system.kafka;
