package io.onlink.control;

import io.onlink.base.http.Json;
import io.onlink.base.http.Response;
import io.onlink.core.mesh.Feature;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.status.MemberStatus;
import io.onlink.core.status.Problem;
import java.util.List;
import java.util.Optional;

/** The hosts for Prometheus, in the format of its HTTP service discovery (docs/http_sd.md in its sources). */
final class TargetsPage {
    private TargetsPage() {}

    /**
     * The page {@code /targets}. All agents give equal entries, so that Prometheus merges the lists of several.
     *
     * @param members those of a complete view
     */
    static String json(List<MemberStatus> members) {
        return Json.lines(members.stream()
                .filter(member -> member.kind() != MemberStatus.Kind.REFUSED && member.httpPort() > 0)
                .filter(member -> member.address().service().isPresent())
                .map(member -> Json.object(
                        "targets", List.of(member.address().reachedAt() + ":" + member.httpPort()),
                        "labels", Json.object("instance", member.name())))
                .toList());
    }

    /** For {@code onlink monitoring}: a line with the URL of this agent's list, and a line for each warning. */
    static Response source(List<MemberStatus> members) {
        MemberStatus self = members.stream()
                .filter(member -> member.kind() == MemberStatus.Kind.SELF)
                .findFirst()
                .orElseThrow();
        if (self.httpPort() == 0) {
            return Response.text(
                    409,
                    "this host serves no metrics at its node IP, because of its setting http (the flag --http)."
                            + " To turn them on for the mesh before you repeat this command, run: onlink"
                            + " set http=auto");
        }
        StringBuilder text =
                new StringBuilder("http://" + self.address().reachedAt() + ":" + self.httpPort() + "/targets\n");
        if (self.features().contains(Feature.EPHEMERAL)) {
            text.append(
                    "this host is short-lived, and Prometheus finds no new hosts after its end; run this command on a lasting host\n");
        }
        withoutMetrics(members)
                .ifPresent(names -> text.append("Prometheus will not find " + names
                        + "; upgrade their agents, or run there: onlink set http=node-ip:" + self.httpPort()
                        + "\n"));
        return Response.lines(200, text.toString());
    }

    private static Optional<String> withoutMetrics(List<MemberStatus> members) {
        List<NodeName> names = members.stream()
                .filter(member -> member.httpPort() == 0 && !member.subnets().isEmpty())
                .map(MemberStatus::name)
                .toList();
        return names.isEmpty() ? Optional.empty() : Optional.of(Problem.some(names));
    }
}
