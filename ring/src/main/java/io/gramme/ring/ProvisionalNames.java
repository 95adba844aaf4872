package io.gramme.ring;

import java.util.List;
import java.util.Optional;

/**
 * Resolves name collisions. A node whose name {@code n1} is taken is admitted as {@code n1~} followed by the first four
 * digits of its id. Once the holder of {@code n1} is no longer active, the two swap: the new node becomes {@code n1},
 * and the old one uses {@code n1~} with its own four digits until it has left.
 */
public final class ProvisionalNames {
    private ProvisionalNames() {}

    /** The provisional name of a node whose name {@code base} is taken. */
    public static String waiting(String base, NodeId id) {
        return base + "~" + id.prefix();
    }

    /** Gives each active member its base name, if that name is free or held by a member that is not active. */
    public static Members settle(Members members) {
        Members settled = members;
        for (Member member : members.activeInRing()) {
            Optional<String> base = baseOf(member);
            if (base.isPresent()) {
                settled = claim(settled, member, base.get());
            }
        }
        return settled;
    }

    private static Optional<String> baseOf(Member member) {
        String suffix = "~" + member.id().prefix();
        String name = member.name();
        boolean waits = name.endsWith(suffix) && name.length() > suffix.length();
        return waits ? Optional.of(name.substring(0, name.length() - suffix.length())) : Optional.empty();
    }

    private static Members claim(Members members, Member member, String base) {
        Optional<Member> holder = members.byName(base);
        if (holder.isEmpty()) {
            return members.with(List.of(member.withName(base)));
        }
        Member old = holder.get();
        String aside = waiting(base, old.id());
        if (old.activeInRing()
                || members.byName(aside).filter(other -> !other.equals(member)).isPresent()) {
            return members;
        }
        return members.with(List.of(member.withName(base), old.withName(aside)));
    }
}
