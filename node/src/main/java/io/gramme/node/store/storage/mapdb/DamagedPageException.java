package io.gramme.node.store.storage.mapdb;

import io.gramme.node.store.storage.IndexDamage;

/** Unwinds MapDB's code when a page is damaged. {@link MapDbRun} catches it and returns the damage as a result. */
final class DamagedPageException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final transient IndexDamage damage;

    DamagedPageException(IndexDamage damage) {
        super(damage.reason(), null, false, false);
        this.damage = damage;
    }

    IndexDamage damage() {
        return damage;
    }
}
