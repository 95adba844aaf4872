package io.gramme.node.base.requests;

/** One event loop's view of the buckets' objectives. */
public interface ServiceLevels {
    /** The same objectives for all buckets: 99.9 % availability and 100 ms latency. */
    ServiceLevels DEFAULT = new ServiceLevels() {
        private final ServiceLevel defaultLevel = new ServiceLevel(99_900, 100_000_000, false);

        @Override
        public ServiceLevel defaults() {
            return defaultLevel;
        }

        @Override
        public ServiceLevel of(byte[] bucket) {
            return defaultLevel;
        }
    };

    /** Returns the objectives of buckets that have none of their own. */
    ServiceLevel defaults();

    ServiceLevel of(byte[] bucket);
}
