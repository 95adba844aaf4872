package io.gramme.gossip;

import java.util.List;

/**
 * The result of one event.
 *
 * @param effects the effects to execute, in order
 * @param wakeAtMillis the time to call {@link Gossip#onTick} unless another event comes first; replaces the previous
 *     time
 */
public record Step(List<Effect> effects, long wakeAtMillis) {
    public Step {
        effects = List.copyOf(effects);
    }
}
