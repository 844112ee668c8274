package io.onlink.control;

import io.onlink.http.Endpoint;
import io.onlink.http.Response;
import io.onlink.keys.Coordinator;
import io.onlink.keys.Transcript;
import io.onlink.mesh.KnownNode;
import io.onlink.mesh.NodeName;
import io.onlink.subsystem.MeshKeys;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The pages of {@code onlink key}, {@code remove} and {@code forget}. A POST starts a job and returns its id; the command then fetches its
 * {@link Transcript}. A job goes on if the command ends. No page shows a key.
 */
final class KeysApi {
    private static final int MAX_JOBS = 16;
    private static final String NAME = "[A-Za-z0-9._-]{1,63}";
    private static final String APPROVAL = "(-|[0-9a-f]{128})";

    private final Supplier<Optional<MeshKeys>> keys;
    private final Map<String, Transcript> jobs = new LinkedHashMap<>();

    KeysApi(Supplier<Optional<MeshKeys>> keys) {
        this.keys = keys;
    }

    List<Endpoint> endpoints() {
        return List.of(
                new Endpoint("POST", "/v1/keys/", false, rest -> CompletableFuture.completedStage(start(rest))),
                Endpoint.below("/v1/job/", this::transcript));
    }

    private synchronized Response start(String request) {
        MeshKeys mesh = keys.get()
                .filter(one -> one.isComplete() || request.startsWith("list"))
                .orElse(null);
        if (mesh == null) {
            return Response.text(503, "this host has not joined the mesh yet; see 'onlink status'");
        }
        String[] words = request.split("/", -1);
        if (mesh.hasAuthority() && request.matches("(plan/.*|describe/.*|gone)/" + KnownNode.NONE)) {
            return Response.text(409, "this mesh has an authority, which has to sign this; add --authority DIR");
        }
        BiConsumer<Coordinator, Transcript> command;
        if (request.matches("list/(text|json)")) {
            command = (host, out) -> host.list(words[1].equals("json"), out);
        } else if (request.matches("plan/(rotate|force)/(-|signed)")) {
            command = (host, out) -> host.plan(words[1].equals("force"), out);
        } else if (request.matches("rotate/[^/]+/" + APPROVAL)) {
            Transcript planned = jobs.getOrDefault(words[1], new Transcript());
            command = (host, out) -> host.rotate(planned, words[2], out);
        } else if (request.matches("gone/(-|signed)")) {
            command = Coordinator::listGone;
        } else if (request.matches("forget/[^/]+/" + APPROVAL)) {
            Transcript listed = jobs.getOrDefault(words[1], new Transcript());
            command = (host, out) -> host.forget(listed, words[2], out);
        } else if (request.matches("describe/" + NAME + "/(-|signed)")) {
            command = (host, out) -> host.describe(new NodeName(words[1]), out);
        } else if (request.matches("remove/" + NAME + "/(keep|rotate|force)/" + APPROVAL)) {
            Coordinator.Then then = Coordinator.Then.valueOf(words[2].toUpperCase(Locale.ROOT));
            command = (host, out) -> host.remove(new NodeName(words[1]), words[3], then, out);
        } else {
            return Response.text(404, "There is no such job.");
        }
        String id = UUID.randomUUID().toString();
        jobs.put(id, mesh.run(command));
        if (jobs.size() > MAX_JOBS) {
            jobs.remove(jobs.keySet().iterator().next());
        }
        return Response.text(200, id);
    }

    /** The request is the id and the number of lines that the command has. The status is 202 until the job ends. */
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
