package io.onlink.feature.meshsettings;

import io.onlink.base.http.Endpoint;
import io.onlink.base.http.Response;
import io.onlink.feature.rotation.protocol.Coordinator;
import io.onlink.feature.rotation.protocol.Transcript;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Serves the page and the jobs of {@code onlink set --all}. */
public final class SettingsPage {
    private static final Pattern JOB =
            Pattern.compile("settings/(?:issue|check/([0-9a-f]+))/(SAFE|FORCE|DRY)/([0-9a-f]+)");

    private SettingsPage() {}

    /** Returns the endpoint. It answers with the status 503 while {@code change} is empty. */
    public static List<Endpoint> endpoints(Supplier<Optional<SettingsChange>> change) {
        return List.of(new Endpoint(
                "GET",
                "/v1/mesh-settings",
                false,
                () -> change.get()
                        .map(running -> Response.text(200, running.state().toString()))
                        .orElse(Response.text(503, "this host has not joined the mesh yet; see 'onlink status'"))));
    }

    /** Returns the path of the job that checks a draft, which builds on that state. */
    public static String check(SettingsState state, SettingsLine draft, SettingsChange.Mode mode) {
        return "settings/check/" + state.hash() + ending(draft, mode);
    }

    /** Returns the path of the job that issues a line. */
    public static String issue(SettingsLine line, SettingsChange.Mode mode) {
        return "settings/issue" + ending(line, mode);
    }

    private static String ending(SettingsLine line, SettingsChange.Mode mode) {
        return "/" + mode + "/" + HexFormat.of().formatHex(line.toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** Returns the job that a path names, or null. */
    public static @Nullable BiConsumer<Coordinator, Transcript> job(SettingsChange change, String path) {
        Matcher parts = JOB.matcher(path);
        if (!parts.matches() || parts.group(3).length() % 2 != 0) {
            return null;
        }
        SettingsLine line = SettingsLine.read(
                        new String(HexFormat.of().parseHex(parts.group(3)), StandardCharsets.US_ASCII))
                .orElse(null);
        SettingsChange.Mode mode = SettingsChange.Mode.valueOf(parts.group(2));
        String seen = parts.group(1);
        if (line == null) {
            return null;
        }
        return seen == null
                ? (host, out) -> change.issue(host.parts(), line, mode, out)
                : (host, out) -> change.check(host.parts(), seen, line, mode, out);
    }
}
