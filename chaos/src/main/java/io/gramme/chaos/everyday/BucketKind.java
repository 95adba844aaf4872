package io.gramme.chaos.everyday;

/** The buckets of the programs, one for each value of {@code siblings}. */
enum BucketKind {
    KEEP("everyday"),
    LWW("everyday-lww"),
    MERGE("everyday-merge");

    final String bucket;

    BucketKind(String bucket) {
        this.bucket = bucket;
    }
}
