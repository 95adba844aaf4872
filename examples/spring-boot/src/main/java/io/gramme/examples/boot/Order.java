package io.gramme.examples.boot;

import java.time.Instant;
import java.util.Map;

/**
 * A customer's order.
 *
 * @param items the quantity of each item
 */
public record Order(String number, Instant placed, Map<String, Integer> items) {}
