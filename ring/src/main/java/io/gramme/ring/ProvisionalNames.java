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
    public static String provisionalName(String base, NodeId id) {
        return base + "~" + id.prefix();
    }

    /** Gives each active member its base name, if that name is free or held by a member that is not active. */
    public static Members resolve(Members members) {
        Members resolved = members;
        for (Member member : members.active()) {
            Optional<String> base = baseOf(member);
            if (base.isPresent()) {
                resolved = claim(resolved, member, base.get());
            }
        }
        return resolved;
    }

    private static Optional<String> baseOf(Member member) {
        String suffix = "~" + member.id().prefix();
        String name = member.name();
        boolean isProvisional = name.endsWith(suffix) && name.length() > suffix.length();
        return isProvisional ? Optional.of(name.substring(0, name.length() - suffix.length())) : Optional.empty();
    }

    private static Members claim(Members members, Member member, String base) {
        Optional<Member> holder = members.byName(base);
        if (holder.isEmpty()) {
            return members.with(List.of(member.withName(base)));
        }
        Member previousHolder = holder.get();
        String holderNewName = provisionalName(base, previousHolder.id());
        if (previousHolder.isActive()
                || members.byName(holderNewName)
                        .filter(other -> !other.equals(member))
                        .isPresent()) {
            return members;
        }
        return members.with(List.of(member.withName(base), previousHolder.withName(holderNewName)));
    }
}
