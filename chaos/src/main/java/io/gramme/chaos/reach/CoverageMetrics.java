package io.gramme.chaos.reach;

import io.gramme.node.app.NodeMetrics;
import io.gramme.node.base.metrics.AdmissionMetrics;
import io.gramme.node.base.metrics.AntiEntropyMetrics;
import io.gramme.node.base.metrics.BackgroundMetrics;
import io.gramme.node.base.metrics.CoordinatorMetrics;
import io.gramme.node.base.metrics.DocumentMetrics;
import io.gramme.node.base.metrics.HandoffMetrics;
import io.gramme.node.base.metrics.MembershipMetrics;
import io.gramme.node.base.metrics.ObjectiveMetrics;
import io.gramme.node.base.metrics.PurgeMetrics;
import io.gramme.node.base.metrics.StorageMetrics;
import io.gramme.node.base.metrics.StrongMetrics;

/** Derives coverage events from the node's own metrics. */
final class CoverageMetrics {
    private CoverageMetrics() {}

    static NodeMetrics of(CoverageCounts coverage) {
        return new NodeMetrics(
                membership(coverage),
                coordinator(coverage),
                admission(coverage),
                handoff(coverage),
                antiEntropy(coverage),
                BackgroundMetrics.NONE,
                purge(coverage),
                () -> storage(coverage),
                ObjectiveMetrics.NONE);
    }

    private static AdmissionMetrics admission(CoverageCounts coverage) {
        return new AdmissionMetrics() {
            @Override
            public void shed(ShedReason reason) {
                if (reason == ShedReason.MEMORY || reason == ShedReason.READ_MEMORY) {
                    coverage.count(CoverageEvent.MEMORY_REFUSED);
                }
            }
        };
    }

    private static StorageMetrics storage(CoverageCounts coverage) {
        return new StorageMetrics() {
            @Override
            public void unreadable() {
                coverage.count(CoverageEvent.UNREADABLE_DATA_FOUND);
            }
        };
    }

    private static MembershipMetrics membership(CoverageCounts coverage) {
        return new MembershipMetrics() {
            private boolean anyDead;

            @Override
            public void refuted() {
                coverage.count(CoverageEvent.SUSPICION_REFUTED);
            }

            @Override
            public void members(State state, int count) {
                if (state == State.DEAD) {
                    if (count > 0 && !anyDead) {
                        coverage.count(CoverageEvent.DECLARED_DEAD);
                    }
                    anyDead = count > 0;
                }
            }
        };
    }

    private static CoordinatorMetrics coordinator(CoverageCounts coverage) {
        return new CoordinatorMetrics() {
            @Override
            public DocumentMetrics documents() {
                return CoverageMetrics.documents(coverage);
            }

            @Override
            public StrongMetrics strong() {
                return CoverageMetrics.strong(coverage);
            }

            @Override
            public void quorumMissed(Operation operation, MissReason r) {
                coverage.count(r == MissReason.TIMEOUT ? CoverageEvent.DEADLINE_PASSED : CoverageEvent.QUORUM_MISSED);
            }

            @Override
            public void siblings(int count) {
                if (count > 1) {
                    coverage.count(CoverageEvent.SIBLINGS_RETURNED);
                }
            }

            @Override
            public void readRepaired(int replicas) {
                coverage.count(CoverageEvent.READ_REPAIRED);
            }

            @Override
            public void forwarded() {
                coverage.count(CoverageEvent.WRITE_FORWARDED);
            }

            @Override
            public void coordinatedByFallback() {
                coverage.count(CoverageEvent.FALLBACK_COORDINATED);
            }

            @Override
            public void staleRing() {
                coverage.count(CoverageEvent.STALE_EPOCH_MET);
            }

            @Override
            public void concurrentVersionDropped() {
                coverage.count(CoverageEvent.VERSION_DROPPED);
            }

            @Override
            public void retried(boolean live) {
                coverage.count(live ? CoverageEvent.LIVE_RETRY_ANSWERED : CoverageEvent.RETIRED_RETRY_ANSWERED);
            }

            @Override
            public void markerInvalidated() {
                coverage.count(CoverageEvent.ACTOR_MARKER_INVALIDATED);
            }
        };
    }

    private static DocumentMetrics documents(CoverageCounts coverage) {
        return new DocumentMetrics() {
            @Override
            public void committed(int patches, int evicted) {
                if (patches > 1) {
                    coverage.count(CoverageEvent.PATCHES_SHARED_A_COMMIT);
                }
            }

            @Override
            public void retryRecognised() {
                coverage.count(CoverageEvent.PATCH_REPEATED);
            }
        };
    }

    private static StrongMetrics strong(CoverageCounts coverage) {
        return new StrongMetrics() {
            @Override
            public void proposed(int requests) {
                if (requests > 1) {
                    coverage.count(CoverageEvent.STRONG_BATCHED);
                }
            }

            @Override
            public void rewritten() {
                coverage.count(CoverageEvent.STRONG_REWRITTEN);
            }

            @Override
            public void receiptUsed() {
                coverage.count(CoverageEvent.STRONG_RECEIPT_USED);
            }

            @Override
            public void rejoined(boolean lossAccepted) {
                coverage.count(lossAccepted ? CoverageEvent.STRONG_LOSS_ACCEPTED : CoverageEvent.STRONG_REJOINED);
            }
        };
    }

    private static HandoffMetrics handoff(CoverageCounts coverage) {
        return new HandoffMetrics() {
            @Override
            public void stored(long hints, long bytes) {
                if (hints > 0) {
                    coverage.count(CoverageEvent.HINT_KEPT);
                }
            }

            @Override
            public void replayed(long hints, long bytes) {
                coverage.count(CoverageEvent.HINT_DELIVERED);
            }
        };
    }

    private static AntiEntropyMetrics antiEntropy(CoverageCounts coverage) {
        return new AntiEntropyMetrics() {
            @Override
            public void repaired(long keys) {
                if (keys > 0) {
                    coverage.count(CoverageEvent.ANTI_ENTROPY_REPAIRED);
                }
            }

            @Override
            public void exchanged(Outcome outcome, long nanos) {
                if (outcome == Outcome.POSTPONED) {
                    coverage.count(CoverageEvent.REPAIR_EXCHANGE_POSTPONED);
                }
            }

            @Override
            public void corruptRecordFound() {
                coverage.count(CoverageEvent.DAMAGE_FOUND);
            }

            @Override
            public void recordRestored(boolean lossless) {
                coverage.count(CoverageEvent.DAMAGE_RESCUED);
            }
        };
    }

    private static PurgeMetrics purge(CoverageCounts coverage) {
        return new PurgeMetrics() {
            @Override
            public void purged(long records) {
                if (records > 0) {
                    coverage.count(CoverageEvent.PURGE_COMPLETED);
                }
            }

            @Override
            public void blocked(BlockReason block, long records) {
                coverage.count(CoverageEvent.PURGE_BLOCKED);
            }

            @Override
            public void expiredValuesEmptied(long bytes) {
                if (bytes > 0) {
                    coverage.count(CoverageEvent.EXPIRED_VALUE_EMPTIED);
                }
            }

            @Override
            public void ledgerEntriesExpired(long entries) {
                coverage.count(CoverageEvent.LEDGER_ENTRY_EXPIRED);
            }
        };
    }
}
