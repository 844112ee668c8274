package io.onlink.feature.rotation;

import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.mesh.member.KnownNode;
import io.onlink.core.mesh.member.Removal;
import io.onlink.core.status.Problem;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Transcript;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The pages of {@code onlink key}, {@code remove} and {@code forget}. A POST starts a job and returns its id; the
 * command then fetches its {@link Transcript}. A job goes on if the command ends. No page shows a key.
 */
public final class KeysApi {
    private static final int MAX_JOBS = 16;
    private static final String NAME = "[A-Za-z0-9._-]{1,63}";
    private static final String APPROVAL = "(-|[0-9a-f]{128})";

    private final Supplier<Optional<Rotations>> keys;
    private final Function<String, @Nullable BiConsumer<Coordinator, Transcript>> otherJobs;
    private final Map<String, Transcript> jobs = new LinkedHashMap<>();

    /** {@code otherJobs} finds the jobs of the {@code Passenger} by their path, and gives null for any other path. */
    public KeysApi(
            Supplier<Optional<Rotations>> keys,
            Function<String, @Nullable BiConsumer<Coordinator, Transcript>> otherJobs) {
        this.otherJobs = otherJobs;
        this.keys = keys;
    }

    public List<Endpoint> endpoints() {
        return List.of(
                new Endpoint("POST", "/v1/keys/", false, rest -> CompletableFuture.completedStage(start(rest))),
                Endpoint.below("/v1/job/", this::transcript));
    }

    private synchronized Response start(String request) {
        Rotations mesh = keys.get()
                .filter(one -> one.isComplete() || request.startsWith("list"))
                .orElse(null);
        if (mesh == null) {
            return Response.text(503, "this host has not joined the mesh yet; see 'onlink status'");
        }
        if (mesh.hasAuthority() && request.matches("(plan/.*|describe/.*|gone.*)/" + KnownNode.NONE)) {
            return Response.text(
                    409,
                    "this mesh has an authority, which has to sign this; run the command on the authority's host,"
                            + " or add --authority DIR" + Problem.LOST_AUTHORITY);
        }
        BiConsumer<Coordinator, Transcript> command = command(request);
        if (command == null) {
            return Response.text(404, "There is no such job.");
        }
        String id = UUID.randomUUID().toString();
        jobs.put(id, mesh.run(command));
        if (jobs.size() > MAX_JOBS) {
            jobs.remove(jobs.keySet().iterator().next());
        }
        return Response.text(200, id);
    }

    /**
     * Returns the job that a path names, or null. A change takes two jobs, so that the authority can sign in between.
     *
     * <pre>
     * first job: what would change   second job: the change
     * plan/HOW/SIGNED                rotate/ID/APPROVAL
     * gone/SIGNED                    forget/ID/APPROVAL
     * gone/NAME,NAME/SIGNED          forget/ID/APPROVAL
     * describe/NAME/SIGNED           remove/NAME/THEN/APPROVAL
     * </pre>
     *
     * <p>ID names the first job. SIGNED says that the command has the authority's key, and APPROVAL is its signature.
     * Both are {@code -} without an authority. The job {@code revoke} takes the words of a signed {@link Removal}, and
     * needs no first job.
     */
    private @Nullable BiConsumer<Coordinator, Transcript> command(String request) {
        String[] words = request.split("/", -1);
        if (request.matches("list/(text|json)")) {
            return (host, out) -> host.list(words[1].equals("json"), out);
        } else if (request.matches("plan/(rotate|force)/(-|signed)")) {
            return (host, out) -> host.plan(words[1].equals("force"), out);
        } else if (request.matches("rotate/[^/]+/" + APPROVAL)) {
            Transcript planned = jobs.getOrDefault(words[1], new Transcript());
            return (host, out) -> host.rotate(planned, words[2], out);
        } else if (request.matches("gone/(-|signed)")) {
            return Coordinator::listGone;
        } else if (request.matches("gone/(?:" + NAME + ",)*+" + NAME + "/(-|signed)")) {
            List<NodeName> names =
                    Stream.of(words[1].split(",", -1)).map(NodeName::new).toList();
            return (host, out) -> host.listNamed(names, out);
        } else if (request.matches("forget/[^/]+/" + APPROVAL)) {
            Transcript listed = jobs.getOrDefault(words[1], new Transcript());
            return (host, out) -> host.forget(listed, words[2], out);
        } else if (request.matches("describe/" + NAME + "/(-|signed)")) {
            return (host, out) -> host.describe(new NodeName(words[1]), out);
        } else if (request.matches("remove/" + NAME + "/(keep|rotate|force)/" + APPROVAL)) {
            Coordinator.Then then = Coordinator.Then.valueOf(words[2].toUpperCase(Locale.ROOT));
            return (host, out) -> host.remove(new NodeName(words[1]), words[3], then, out);
        } else if (request.startsWith("revoke/")) {
            try {
                Removal removal =
                        Removal.parse(request.substring("revoke/".length()).replace('/', ' '));
                return (host, out) -> host.revoke(removal, out);
            } catch (IllegalArgumentException e) {
                return null;
            }
        }
        return otherJobs.apply(request);
    }

    /** Answers {@code ID/N} with the job's transcript after its first N lines. The status is 202 until the job ends. */
    private synchronized Response transcript(String request) {
        String[] words = request.split("/", -1);
        Transcript job = request.matches("[^/]+/[0-9]{1,9}") ? jobs.get(words[0]) : null;
        if (job == null) {
            return Response.text(
                    409, "the agent has restarted meanwhile. The mesh works; run the command again to finish");
        }
        Transcript.Part part = job.from(Integer.parseInt(words[1]));
        return Response.lines(
                part.ended() ? 200 : 202,
                part.lines().stream().map(line -> line + "\n").collect(Collectors.joining()));
    }
}
