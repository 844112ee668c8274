package io.onlink.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.onlink.base.inet.Ipv4;
import io.onlink.base.inet.Prefix;
import io.onlink.base.log.LogLines;
import io.onlink.control.Statuses;
import io.onlink.core.mesh.Claims;
import io.onlink.core.mesh.claim.LocalClaim;
import io.onlink.core.mesh.claim.PeerView;
import io.onlink.core.mesh.member.HostRegister;
import io.onlink.core.mesh.member.KeyProofs;
import io.onlink.core.mesh.member.MemberTable;
import io.onlink.core.route.Hops;
import io.onlink.core.status.Code;
import io.onlink.linux.model.Change;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.Route;
import io.onlink.observe.history.History;
import io.onlink.observe.history.ProblemLog;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** These tests check what the agent's log and event history say about route changes that the kernel refuses. */
class LoopProblemsTest {
    private static final Change ADD =
            new Change.AddRoute(Route.plain(Prefix.parse("10.42.2.0/24"), Ipv4.parse("172.16.165.244")));

    private final LogLines log = new LogLines(ProblemLog.class);
    private final History history = Statuses.history();
    private final ProblemLog problems = new ProblemLog(history);
    private final LoopProblems loop = new LoopProblems();
    private final MemberTable members = new MemberTable(
            new MemberTable.Policy(Duration.ofMinutes(1), false, true, member -> true),
            KeyProofs.none(),
            HostRegister.inMemory(),
            name -> false);
    private final LocalClaim claim =
            new LocalClaim(Claims.atA().self(), Claims.atA().rules());

    @AfterEach
    void end() {
        log.close();
    }

    private List<String> pass(Failure... failures) {
        problems.update(
                loop.after(Hops.result(PeerView.EMPTY, List.of(), List.of(failures), true), "", members, claim));
        return log.taken();
    }

    private List<String> broken(String reason) {
        problems.update(loop.after(null, reason, members, claim));
        return log.taken();
    }

    @Test
    void aLastingProblemIsLoggedOnce() {
        Failure foreign = new Failure(ADD, "EEXIST", "refused");
        String line =
                "ip route add 10.42.2.0/24 via 172.16.165.244: EEXIST, another program has a route to this destination";
        assertThat(pass(foreign))
                .containsExactly(
                        "WARN " + line + "; choose another subnet, or delete that route: ip route del 10.42.2.0/24");
        assertThat(pass(foreign)).isEmpty();
        assertThat(pass()).containsExactly("INFO resolved: " + line);
    }

    @Test
    void kernelErrorsAreLoggedWithTheirReason() {
        assertThat(pass(new Failure(ADD, "EPERM", "run it as root")))
                .containsExactly("WARN ip route add 10.42.2.0/24 via 172.16.165.244: EPERM, run it as root");
    }

    @Test
    void anUnreadableKernelResolvesNothing() {
        Failure refused = new Failure(ADD, "EPERM", "run it as root");
        pass(refused);
        assertThat(broken("the dump was interrupted")).containsExactly("WARN the dump was interrupted");
        assertThat(broken("the dump was interrupted")).isEmpty();
        assertThat(pass(refused)).containsExactly("INFO resolved: the dump was interrupted");
    }

    @Test
    void aNewKernelProblemReplacesTheOldOne() {
        broken("the dump was interrupted");
        assertThat(broken("no netlink socket"))
                .containsExactly("WARN no netlink socket", "INFO resolved: the dump was interrupted");
        assertThat(history.entries())
                .map(entry -> entry.what().word() + " " + entry.details() + " " + entry.text())
                .containsExactly(
                        "problem {code=kernel} the dump was interrupted",
                        "problem {code=kernel} no netlink socket",
                        "resolved {code=kernel} resolved: the dump was interrupted");
    }

    @Test
    void manyProblemsDoNotFlushTheHistory() {
        problems.update(IntStream.range(0, 300)
                .mapToObj(i -> Code.NO_TUNNEL.error("h" + i))
                .toList());
        assertThat(history.entries()).hasSize(16);
        assertThat(log.taken()).hasSize(17).endsWith("INFO and 284 more problems; see 'onlink status'");
    }
}
