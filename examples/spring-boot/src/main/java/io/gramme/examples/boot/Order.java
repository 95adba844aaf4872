package io.gramme.examples.boot;

import java.util.Map;

/**
 * A customer's order.
 *
 * @param items the quantity of each item
 */
public record Order(String customer, Map<String, Integer> items) {}
