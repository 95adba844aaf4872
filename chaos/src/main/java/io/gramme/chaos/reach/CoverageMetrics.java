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

    static NodeMetrics of(CoverageCounts reached) {
        return new NodeMetrics(
                membership(reached),
                coordinator(reached),
                AdmissionMetrics.NONE,
                handoff(reached),
                antiEntropy(reached),
                BackgroundMetrics.NONE,
                purge(reached),
                () -> storage(reached),
                ObjectiveMetrics.NONE);
    }

    private static StorageMetrics storage(CoverageCounts reached) {
        return new StorageMetrics() {
            @Override
            public void unreadable() {
                reached.count(CoverageEvent.UNREADABLE_MET);
            }
        };
    }

    private static MembershipMetrics membership(CoverageCounts reached) {
        return new MembershipMetrics() {
            private boolean someDead;

            @Override
            public void refuted() {
                reached.count(CoverageEvent.SUSPICION_REFUTED);
            }

            @Override
            public void members(State state, int count) {
                if (state == State.DEAD) {
                    if (count > 0 && !someDead) {
                        reached.count(CoverageEvent.DECLARED_DEAD);
                    }
                    someDead = count > 0;
                }
            }
        };
    }

    private static CoordinatorMetrics coordinator(CoverageCounts reached) {
        return new CoordinatorMetrics() {
            @Override
            public DocumentMetrics documents() {
                return CoverageMetrics.documents(reached);
            }

            @Override
            public StrongMetrics strong() {
                return CoverageMetrics.strong(reached);
            }

            @Override
            public void quorumMissed(Operation operation, Miss miss) {
                reached.count(miss == Miss.TIMEOUT ? CoverageEvent.DEADLINE_PASSED : CoverageEvent.QUORUM_MISSED);
            }

            @Override
            public void siblings(int count) {
                if (count > 1) {
                    reached.count(CoverageEvent.SIBLINGS_SHOWN);
                }
            }

            @Override
            public void readRepaired(int replicas) {
                reached.count(CoverageEvent.READ_REPAIRED);
            }

            @Override
            public void forwarded() {
                reached.count(CoverageEvent.WRITE_FORWARDED);
            }

            @Override
            public void coordinatedByFallback() {
                reached.count(CoverageEvent.FALLBACK_COORDINATED);
            }

            @Override
            public void staleRing() {
                reached.count(CoverageEvent.STALE_EPOCH_MET);
            }

            @Override
            public void concurrentVersionDropped() {
                reached.count(CoverageEvent.VERSION_DROPPED);
            }

            @Override
            public void retried(boolean live) {
                reached.count(live ? CoverageEvent.LIVE_RETRY_ANSWERED : CoverageEvent.RETIRED_RETRY_ANSWERED);
            }

            @Override
            public void markerEnded() {
                reached.count(CoverageEvent.MARKER_ENDED);
            }
        };
    }

    private static DocumentMetrics documents(CoverageCounts reached) {
        return new DocumentMetrics() {
            @Override
            public void committed(int patches, int evicted) {
                if (patches > 1) {
                    reached.count(CoverageEvent.PATCHES_SHARED_A_COMMIT);
                }
            }

            @Override
            public void repeated() {
                reached.count(CoverageEvent.PATCH_REPEATED);
            }
        };
    }

    private static StrongMetrics strong(CoverageCounts reached) {
        return new StrongMetrics() {
            @Override
            public void proposed(int requests) {
                if (requests > 1) {
                    reached.count(CoverageEvent.STRONG_BATCHED);
                }
            }

            @Override
            public void rewritten() {
                reached.count(CoverageEvent.STRONG_REWRITTEN);
            }

            @Override
            public void receiptUsed() {
                reached.count(CoverageEvent.STRONG_RECEIPT_USED);
            }

            @Override
            public void rejoined(boolean cut) {
                reached.count(cut ? CoverageEvent.STRONG_LOSS_ACCEPTED : CoverageEvent.STRONG_REJOINED);
            }
        };
    }

    private static HandoffMetrics handoff(CoverageCounts reached) {
        return new HandoffMetrics() {
            @Override
            public void stored(long hints, long bytes) {
                if (hints > 0) {
                    reached.count(CoverageEvent.HINT_KEPT);
                }
            }

            @Override
            public void replayed(long hints, long bytes) {
                reached.count(CoverageEvent.HINT_DELIVERED);
            }
        };
    }

    private static AntiEntropyMetrics antiEntropy(CoverageCounts reached) {
        return new AntiEntropyMetrics() {
            @Override
            public void repaired(long keys) {
                if (keys > 0) {
                    reached.count(CoverageEvent.ANTI_ENTROPY_REPAIRED);
                }
            }

            @Override
            public void exchanged(Outcome outcome, long nanos) {
                if (outcome == Outcome.POSTPONED) {
                    reached.count(CoverageEvent.EXCHANGE_POSTPONED);
                }
            }

            @Override
            public void damaged() {
                reached.count(CoverageEvent.DAMAGE_FOUND);
            }

            @Override
            public void rescued(boolean lossless) {
                reached.count(CoverageEvent.DAMAGE_RESCUED);
            }
        };
    }

    private static PurgeMetrics purge(CoverageCounts reached) {
        return new PurgeMetrics() {
            @Override
            public void purged(long records) {
                if (records > 0) {
                    reached.count(CoverageEvent.PURGE_COMPLETED);
                }
            }

            @Override
            public void blocked(Block block, long records) {
                reached.count(CoverageEvent.PURGE_BLOCKED);
            }

            @Override
            public void emptied(long bytes) {
                if (bytes > 0) {
                    reached.count(CoverageEvent.VALUE_EMPTIED);
                }
            }

            @Override
            public void forgotten(long entries) {
                reached.count(CoverageEvent.LEDGER_FORGOTTEN);
            }
        };
    }
}
