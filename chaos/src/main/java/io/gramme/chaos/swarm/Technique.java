package io.gramme.chaos.swarm;

import java.util.Locale;

/** A way to search that a run can do without, so that its yield can be measured. Each only adds steps to a plan. */
public enum Technique {
    TINY_SIZES,
    EVENT_FAULTS;

    /** The name on the command line. */
    public String optionName() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    boolean adds(Step step) {
        return this == TINY_SIZES
                ? step.action() == Action.TINY_SIZES
                : step.action().awaitsEvent();
    }
}
