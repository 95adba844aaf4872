package io.gramme.node.cluster.buckets;

import io.gramme.node.base.admission.BucketShare;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * What the cluster's administrator allows a bucket (decision 81). Needs {@link io.gramme.ring.FeatureLevel#TENANTS}.
 *
 * @param quotaBytes the limit on one uncompressed copy of its records, or 0 for none
 * @param share its weight among busy buckets, or 0 for the default
 * @param isProtected whether it must be neither cleared nor dropped
 */
@SuppressWarnings("EnumOrdinal") // the order of the states is their format
public record BucketPolicy(long quotaBytes, int share, State state, boolean isProtected) {
    public static final BucketPolicy NONE = new BucketPolicy(0, 0, State.OPEN, false);

    /** Whether the bucket serves clients. The order is that of the stored codes, and must not change. */
    public enum State {
        OPEN("open"),
        CLOSED("closed"),
        /** Final: every copy of the bucket's keys is garbage, whatever its age. */
        DROPPED("dropped");

        private final String text;

        State(String text) {
            this.text = text;
        }

        /** The name in the API. */
        public String text() {
            return text;
        }
    }

    /** A setting of a policy, whose value is a number that is 0 by default. The order must not change. */
    public enum Setting {
        QUOTA("quota", Long.MAX_VALUE),
        SHARE("share", BucketShare.MAX_WEIGHT),
        STATE("state", State.DROPPED.ordinal()),
        PROTECTED("protected", 1);

        private final String text;
        final long max;

        Setting(String text, long max) {
            this.text = text;
            this.max = max;
        }

        /** The name in the API. */
        public String text() {
            return text;
        }

        public long valueIn(BucketPolicy policy) {
            return switch (this) {
                case QUOTA -> policy.quotaBytes;
                case SHARE -> policy.share;
                case STATE -> policy.state.ordinal();
                case PROTECTED -> policy.isProtected ? 1 : 0;
            };
        }
    }

    static BucketPolicy of(ToLongFunction<Setting> values) {
        return new BucketPolicy(
                values.applyAsLong(Setting.QUOTA),
                (int) values.applyAsLong(Setting.SHARE),
                State.values()[(int) values.applyAsLong(Setting.STATE)],
                values.applyAsLong(Setting.PROTECTED) != 0);
    }

    public boolean isDropped() {
        return state == State.DROPPED;
    }

    /** Whether a change of settings drops the bucket. */
    static boolean drops(Map<Setting, Long> values) {
        return values.getOrDefault(Setting.STATE, 0L) == State.DROPPED.ordinal();
    }
}
