package io.gramme.node.api.health;

import io.gramme.node.cluster.backup.BackupStatus;
import io.gramme.node.cluster.membership.ClusterEvents;
import io.gramme.node.cluster.membership.ClusterView;
import io.gramme.node.cluster.membership.Condition;
import io.gramme.ring.Member;
import io.gramme.ring.Ring;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A problem that needs an operator but leaves the cluster healthy, because restarts and recoveries wait for health.
 *
 * @param sinceMillis when it was raised; empty if only its observer knows
 * @param isPublic whether the text may be shown without an access token
 */
public record HealthWarning(HealthReason reason, OptionalLong sinceMillis, boolean isPublic) {
    static List<HealthWarning> of(ClusterView view, Ring ring, HealthInputs inputs) {
        List<HealthWarning> warnings = ofThisNode(
                view.selfIndex() == ClusterView.NOT_JOINED ? inputs.local().name() : view.selfName(), inputs.local());
        for (Member member : ring.members().all()) {
            if (view.peer(member.index()).conditions().contains(Condition.CERTIFICATE_HOST)) {
                warnings.add(
                        observed(
                                member.name(),
                                Condition.CERTIFICATE_HOST.text(),
                                member.name() + " has a certificate that is not valid for its address, "
                                        + member.addresses().data() + ", so clients that connect there reject it",
                                "replace its tls.cert with one for that host, as from gramme cert node, or correct its listen.advertise"));
            }
            if (view.peer(member.index()).conditions().contains(Condition.UPGRADE_FILLS_BUCKET)) {
                warnings.add(
                        observed(
                                member.name(),
                                Condition.UPGRADE_FILLS_BUCKET.text(),
                                member.name()
                                        + " stores a bucket that will be full at feature level 8, where index entries"
                                        + " count towards quotas, so the level does not rise automatically",
                                "raise each quota above SIZE plus INDEXES in gramme bucket usage, or drop indexes; gramme cluster upgrade raises the level regardless"));
            }
        }
        for (String spare : inputs.replacement().deadSpares()) {
            warnings.add(ofAbsentSpare(spare, view.otherClusterEvidence().causeOfUnjoinedRefusal(spare)));
        }
        if (inputs.backup().isAgentOlderThan(inputs.local().release())) {
            warnings.add(observed(
                    "",
                    "backup-agent-outdated",
                    "the backup agent runs an older release than the nodes",
                    "upgrade the agent and restart it; gramme backup start restarts one that it launched"));
        }
        return warnings;
    }

    private static HealthWarning ofAbsentSpare(String spare, @Nullable String refusal) {
        return observed(
                spare,
                "spare-dead",
                refusal != null
                        ? spare + ", a spare, is running but replaces no member, because " + refusal
                        : spare + ", a spare, is dead or unresponsive, and replaces no member",
                refusal != null
                        ? "correct that, then gramme node restart on its machine"
                        : "on its machine, gramme node start, or gramme doctor if it runs; otherwise the cluster forgets it after three days");
    }

    private static List<HealthWarning> ofThisNode(String self, HealthInputs.Local local) {
        List<HealthWarning> warnings = new ArrayList<>();
        for (BackupStatus.Alarm limit : local.limits()) {
            HealthReason reason = new HealthReason(self, limit.reason(), self + ' ' + limit.text(), limit.remedy());
            warnings.add(new HealthWarning(reason, OptionalLong.of(limit.sinceMillis()), true));
        }
        for (ClusterEvents.Raised raised : local.raised()) {
            HealthReason reason = new HealthReason(
                    self,
                    raised.warning().text(),
                    self + " reports: " + raised.text(),
                    raised.warning().remedy());
            // These texts name buckets, files and addresses.
            warnings.add(new HealthWarning(reason, OptionalLong.of(raised.wallMillis()), false));
        }
        if (local.isAuditFailing()) {
            warnings.add(
                    observed(
                            self,
                            "audit-failing",
                            self + " could not write its last audit event",
                            "check the space and permissions of audit/ in its data directory; its next event ends the warning"));
        }
        return warnings;
    }

    private static HealthWarning observed(String member, String code, String text, String remedy) {
        return new HealthWarning(new HealthReason(member, code, text, remedy), OptionalLong.empty(), true);
    }
}
