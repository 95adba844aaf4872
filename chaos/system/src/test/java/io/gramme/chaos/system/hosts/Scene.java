package io.gramme.chaos.system.hosts;

import java.util.List;

/**
 * One fault, or one change, under load.
 *
 * @param title for people
 * @param begin brings it about; after the given seconds of load {@code heal} takes it back
 * @param told what nodes have to say while it lasts
 */
record Scene(String name, String title, Runnable begin, Runnable heal, List<Sayings.Wanted> told) {}
