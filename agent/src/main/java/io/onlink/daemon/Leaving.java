package io.onlink.daemon;

import io.onlink.base.config.Config;
import io.onlink.base.http.Response;
import io.onlink.core.route.Reconciler;
import io.onlink.core.status.Problem;
import io.onlink.extension.Subsystem;
import io.onlink.linux.model.Failure;
import io.onlink.linux.model.KernelException;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries out {@code onlink leave}, which takes this host out of the mesh. Each method returns the command's HTTP
 * response, with the status 202 if a route, link or other kernel object of Onlink could not be deleted.
 */
final class Leaving {
    /**
     * The response to {@code onlink leave} lists at most this many failures to delete a route, link or other kernel
     * object, because a kernel that refuses one deletion may refuse thousands.
     */
    private static final int MAX_FAILURES_NAMED = 3;

    private static final Logger LOG = LoggerFactory.getLogger(Leaving.class);

    private Leaving() {}

    /** Leaves the mesh and removes this host's routes. */
    static Response member(Startup startup, List<Subsystem> subsystems, Core.Joined mesh) {
        Config config = startup.config();
        boolean untold = mesh.membership().isAlone()
                && !startup.register().members().isEmpty()
                && !config.ephemeral()
                && !config.kubernetes();
        startup.memory().leave(startup.keys().keyring());
        mesh.peerCache().keep(List.of());
        // A change of encrypt that no pass has seen yet needs the register.
        boolean unused = startup.unreachable().outlastLeave();
        startup.register().clear();
        startup.state().surrender();
        mesh.membership().leave();
        subsystems.forEach(Subsystem::beforeLeave);
        Response response = withdraw(mesh.reconciler());
        subsystems.forEach(subsystem -> subsystem.leave(response.status() == 200));
        if (!untold) {
            return response;
        }
        String warning = Problem.untold(
                config.nodeName(), Problem.HEARS_NO_MEMBER, config.authority().isPresent());
        return Response.text(response.status(), response.body().strip() + "\n" + warning);
    }

    static Response withoutSubnet(Startup startup, List<Subsystem> subsystems) throws KernelException {
        subsystems.forEach(subsystem -> subsystem.leave(false));
        List<Failure> failures = startup.kernel()
                .apply(startup.unreachable().changesAtLeave(startup.kernel().dump()));
        String text = "stopped; this host had no subnet yet";
        return failures.isEmpty()
                ? Response.text(200, text)
                : Response.text(202, text + "; " + failures.get(0) + ". Fix that, then run 'onlink cleanup'");
    }

    /** Removes Onlink's routes and the tunnel's address, and returns the response for {@code onlink leave}. */
    static Response withdraw(Reconciler reconciler) {
        List<String> failures;
        try {
            failures = reconciler.withdraw().stream().map(Failure::toString).toList();
        } catch (KernelException e) {
            failures = List.of(e.text());
        }
        if (failures.isEmpty()) {
            String text = "left the mesh; Onlink's routes are removed from this host"
                    + (reconciler.keepsUnreachable()
                            ? ". The mesh's addresses stay unreachable until 'onlink cleanup'"
                            : "");
            LOG.info("{}", text);
            return Response.text(200, text);
        }
        String named = failures.stream().limit(MAX_FAILURES_NAMED).collect(Collectors.joining("; "));
        String more =
                failures.size() > MAX_FAILURES_NAMED ? "; and " + (failures.size() - MAX_FAILURES_NAMED) + " more" : "";
        String text = "left the mesh, but could not remove everything from this host: " + named + more
                + ". Fix that, then run 'onlink cleanup'";
        LOG.warn("{}", text);
        return Response.text(202, text);
    }
}
