package io.gramme.gossip;

import java.util.ArrayList;
import java.util.List;

/** Collects the effects of one step in the order that {@link Effect} states: identity, view, sends. */
final class Outbox {
    private final List<Effect> identityEffects = new ArrayList<>();
    private final List<Effect> viewEffects = new ArrayList<>();
    private final List<Effect> sendEffects = new ArrayList<>();

    void add(Effect effect) {
        switch (effect.kind()) {
            case RESTORED_DISK_DETECTED, REFUSED, IDENTITY_CONFLICT, FOREIGN_CLUSTER_DETECTED ->
                identityEffects.add(effect);
            case MEMBER_CHANGED, MEMBER_FORGOTTEN, ANNOUNCEMENT_CHANGED -> viewEffects.add(effect);
            case SEND_DATAGRAM, EXCHANGE_STATE, SEND_STATE, TCP_PING -> sendEffects.add(effect);
        }
    }

    List<Effect> drain() {
        List<Effect> all = new ArrayList<>(identityEffects.size() + viewEffects.size() + sendEffects.size());
        all.addAll(identityEffects);
        all.addAll(viewEffects);
        all.addAll(sendEffects);
        identityEffects.clear();
        viewEffects.clear();
        sendEffects.clear();
        return all;
    }
}
