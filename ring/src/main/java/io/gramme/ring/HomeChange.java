package io.gramme.ring;

/**
 * The latest change of the home region since strong keys were enabled. It is <em>pending</em> until the owners in the
 * new home region have taken over the strong keys.
 *
 * @param since the packed epoch of the change; 0 if there was none
 * @param formerHomeId the id of the former home region while the change is pending, even if it is lost; otherwise -1
 * @param formerHomeSince the {@code since} of the change before this one while this one is pending; otherwise 0
 */
public record HomeChange(long since, int formerHomeId, long formerHomeSince) {
    private static final int ENDED = -1;

    public static final HomeChange NONE = ended(0);

    public HomeChange {
        boolean valid = formerHomeId == ENDED
                ? since >= 0 && formerHomeSince == 0
                : formerHomeId >= 0 && formerHomeSince >= 0 && formerHomeSince < since;
        if (!valid) {
            throw new IllegalArgumentException(
                    "invalid change of the home region: " + since + ", " + formerHomeId + ", " + formerHomeSince);
        }
    }

    /** A change that is no longer pending. */
    public static HomeChange ended(long since) {
        return new HomeChange(since, ENDED, 0);
    }

    public boolean isPending() {
        return formerHomeId != ENDED;
    }
}
