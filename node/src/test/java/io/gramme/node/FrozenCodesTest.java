package io.gramme.node;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Freezes the external names of constants, which appear in responses, problems, settings, metric labels and messages.
 * Enums and constants may be renamed, but these names may not change, and a new constant needs its own. A number is the
 * constant's code on disk or on the wire.
 */
@Tag("full")
class FrozenCodesTest {
    private static final JavaClasses NODE_CLASSES = new ClassFileImporter()
            .withImportOption(location -> !location.contains("test-classes"))
            .importPackages("io.gramme.node", "io.gramme.ring", "io.gramme.gossip");

    private static final String CODES = """
            accepted 0, other_cluster 1, wrong_secret 2, wrong_version 3, duplicate_identity 4, removed 5, \
            superseded 6, other_node 7, not_encrypted 8, wrong_proof 9
            age, room, covered, corrupt
            availability, latency
            none, otlp, zipkin
            alive, suspect, dead, left
            alive, suspect, dead, left, unknown
            client, replica, cross_region
            counter-changed, old-sequence, changes-lost, other-region, bucket-share
            disk full, hints full, too large, overloaded, stopped, unreadable
            disk_full, queue_full, compaction_behind
            equal, repaired, failed, postponed
            error, warn, info, debug, trace
            flapping, unconnected, no-datagrams, lossy, unheard, deaf
            free 0, incoming 1, owner 2, leaving 3, unpushed 4, pushed 5, dropping 6, returning 7
            get, put, delete, range, strong_get, strong_write, lock, patch, feed, find
            value, deleted, expired, purged
            group, interval
            hints, repair, transfer, compaction, purge, scrub, feed, index
            inflight, queue_delay, read_memory, deadline, draining, cross_region, memory, slow_client, bucket_share, slots
            small, uploads, records, reads, peer_input, peer_output, relays
            keep, lww
            keep, lww, merge
            live 0, hint 1, retired 2, ledger 3
            local, majority, each
            r, w, pr, pw, sloppy, ttl, requireContext, maxValueBytes, availability, latency, expiryEvents, \
            readRegions, writeRegions
            filling, serving, leaving
            stored, missed
            relay, compare, push
            log_live, log_dead, index, free
            none, partial, unknown
            not ready 0, overloaded 1, draining 2, unsupported 3, expired 4, malformed 5, unfounded 6, busy 7
            not-enough-replicas, quorum-failed, quorum-timeout, primaries-unavailable, overloaded, starting, \
            draining, disk-full, precondition-failed, context-required, conflict, too-many-siblings, stale, \
            invalid-context, invalid-parameter, value-too-large, older-members, strong-disabled, no-majority, \
            invalid-patch, wrong-type, counter-overflow, document-too-large, too-late, cursor-too-old, \
            index-building, index-overflow, too-large-to-index, region-not-serving, attempt-expired, \
            quota-exceeded, bucket-closed, bucket-dropped
            not_enough_replicas, quorum_failed, timeout, primaries_unavailable, stale
            ok, not_found, conflict, quorum_failed, timed_out, overloaded, refused
            outbid 0, no majority 1, not ready 2, disk full 3, overloaded 4, timed out 5, bucket full 6
            owner, target, fallback
            owner_silent, owner_differs, owner_not_now, member_silent, hints_kept, data_unpushed
            on, optional, off
            off, on, stopped
            precondition-failed 1, fenced 2, not-a-number 3, lock-held 4, lock-lost 5, conflict 6, quota-exceeded 7
            open, closed, dropped
            quota, share, state, protected
            read, read-hint, write, write-hint, forward, repair, relay, relay-read
            read, write, admin, backup
            read-only, disk-full, shard-stuck, draining, restored, clock-ahead, seatless-data, \
            certificate-files, certificate-ends, strong-rejoining, strong-needs-recovery, untrusted, failing-keys, \
            work-stalled, certificate-host, upgrade-fills-bucket, cut-link
            request, merge, size, damage, index, handoff, transfer, repair, purge, expiry, restore, task
            running, cancelling, done, failed, cancelled
            stored 0, known 1, disk full 2, unreadable 3, too large 4, mark refused 5, hints full 6
            counting, braked, due, moving
            current, superseded, incomplete
            several-down, ring-changing, no-spare, not-dead, other-zone, few-replicas, unfinished-upgrade, \
            unfit-node, unsteady-member, no-response, unsuitable-plan, no-space, not-committed
            text, json
            unknown-member, already-known, invalid-value, no-nodes, too-few-nodes, unsafe-row, no-index-left, \
            superseded, no-target, nothing-to-do, group-has-majority, still-needed, epochs-exhausted
            waiting, streaming, disk-full, checking, checked, over
            quorum, voters, bucket-quorum, zone-quorum, zone-voters, spare, backup-agent
            ring-conflict, reload-failed, log-file, wrong-region, config-changed, config-invalid, ignored-setting, \
            unreadable-metadata, stray-node, \
            copied-directory, segment-deleted, settings-conflict
            """;

    @Test
    void enumCodesAreUnchanged() throws ReflectiveOperationException {
        List<String> codes = new ArrayList<>();
        for (JavaClass enumType : NODE_CLASSES) {
            if (enumType.isEnum() && enumType.tryGetMethod("text").isPresent()) {
                codes.add(codes(enumType));
            }
        }
        assertThat(codes).containsExactlyInAnyOrderElementsOf(CODES.lines().toList());
    }

    /** The Java name would become externally visible, and a rename would change it. */
    @Test
    void noCodeUsesTheJavaNameOfAnEnumConstant() {
        DescribedPredicate<JavaMethodCall> usesEnumName = DescribedPredicate.describe(
                "Enum.name() or valueOf()",
                call -> Set.of("name", "valueOf").contains(call.getName())
                        && call.getTargetOwner().isAssignableTo(Enum.class)
                        && !call.getOrigin().getName().equals("valueOf"));
        noClasses().should().callMethodWhere(usesEnumName).check(NODE_CLASSES);
    }

    private static String codes(JavaClass type) throws ReflectiveOperationException {
        StringJoiner codes = new StringJoiner(", ");
        for (Object constant : type.reflect().getEnumConstants()) {
            String text = invoke(type, "text", constant);
            codes.add(type.tryGetMethod("code").isPresent() ? text + " " + invoke(type, "code", constant) : text);
        }
        return codes.toString();
    }

    private static String invoke(JavaClass type, String name, Object constant) throws ReflectiveOperationException {
        Method method = type.getMethod(name).reflect();
        method.setAccessible(true);
        return method.invoke(constant).toString();
    }
}
