package io.gramme.gossip;

/** The local health score (Lifeguard §IV-A), from 0 (healthy) to 7. A higher score slows down probing. */
final class LocalHealth {
    static final int MAX_SCORE = 7;

    private int score;

    int score() {
        return score;
    }

    void add(int delta) {
        score = Math.min(MAX_SCORE, Math.max(0, score + delta));
    }

    /** Scales an interval by (score + 1). */
    long scale(long millis) {
        return millis * (score + 1);
    }
}
