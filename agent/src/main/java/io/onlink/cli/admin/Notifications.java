package io.onlink.cli.admin;

import io.onlink.base.error.ExitException;
import io.onlink.base.http.Json;
import io.onlink.command.call.Invocation;
import io.onlink.command.call.Option;
import io.onlink.command.call.Options;
import io.onlink.command.system.HostFiles;
import io.onlink.core.status.Problem;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * This record says where the Prometheus of {@code onlink monitoring} sends its alerts.
 *
 * @param url that of the user's Alertmanager, or of the webhook; without meaning for {@link Kind#NONE}
 */
record Notifications(Kind kind, URI url) {
    /** This file of the directory keeps the choice. Its second line has the kind and the URL. */
    static final String FILE = "notifications";

    static final int PORT = 9093;

    private static final String ALERTMANAGER_FILE = "alertmanager/alertmanager.yml";

    private static final String HEADER = "# onlink notifications 1";
    private static final URI OWN_ALERTMANAGER = URI.create("http://127.0.0.1:" + PORT);
    static final Notifications NONE = new Notifications(Kind.NONE, OWN_ALERTMANAGER);

    /** The repository's {@code alertmanager.yml} has this URL. */
    private static final String EXAMPLE = "https://hooks.example/onlink";

    /** The form is {@code [USER@]HOST[:PORT]}. Java's own parser refuses the underscore in names of Compose. */
    private static final Pattern SERVER = Pattern.compile("(?:.*@)?(?:[\\w.%-]+|\\[.+])(?::([0-9]{1,5})?)?");

    private static final int MAX_PORT = 65535;

    /** These are the choices. */
    enum Kind {
        NONE,
        /** The user runs an Alertmanager. */
        ALERTMANAGER,
        /** The directory starts an Alertmanager, which calls a webhook. */
        WEBHOOK;

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the choice of the flags, or else the one that the directory has kept. */
    static Notifications of(Invocation call, Path directory) throws ExitException {
        if (isGiven(call, Options.ALERTMANAGER) && isGiven(call, Options.WEBHOOK)) {
            throw ExitException.config("monitoring: give either --alertmanager or --webhook");
        } else if (isGiven(call, Options.ALERTMANAGER)) {
            return parse(Kind.ALERTMANAGER, call.value(Options.ALERTMANAGER, ""));
        } else if (isGiven(call, Options.WEBHOOK)) {
            return parse(Kind.WEBHOOK, call.value(Options.WEBHOOK, ""));
        }
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return NONE;
        }
        List<String> lines = HostFiles.read(file).lines().map(String::strip).toList();
        for (Kind kind : Kind.values()) {
            if (lines.size() > 1 && lines.get(0).equals(HEADER) && lines.get(1).startsWith(kind.word())) {
                return parse(kind, lines.get(1).substring(kind.word().length()).strip());
            }
        }
        throw ExitException.config(file + " is damaged, or from a later version; give --alertmanager or --webhook");
    }

    private static boolean isGiven(Invocation call, Option option) {
        return !call.values(option).isEmpty();
    }

    private static Notifications parse(Kind kind, String text) throws ExitException {
        if (kind == Kind.NONE || text.equals(Kind.NONE.word())) {
            return NONE;
        }
        String flag = "--" + kind.word() + ": ";
        String form = "; give one such as " + (kind == Kind.WEBHOOK ? EXAMPLE : "http://172.16.0.9:9093") + ", or none";
        URI url;
        try {
            url = new URI(new URI(text).toASCIIString());
        } catch (URISyntaxException e) {
            throw ExitException.config(flag + "this is no URL: " + Problem.printable(e.getReason()) + form);
        }
        if (!List.of("http", "https").contains(String.valueOf(url.getScheme())) || url.getRawAuthority() == null) {
            throw ExitException.config(flag + "this is no URL of HTTP or HTTPS" + form);
        }
        if (text.matches(kind == Kind.WEBHOOK ? ".*,https?://.*" : ".*,.*")) {
            throw ExitException.config(flag + "give only one URL; add the others to "
                    + (kind == Kind.WEBHOOK ? "alertmanager/alertmanager.yml" : "prometheus/prometheus.yml"));
        }
        if (!isServer(url.getRawAuthority())) {
            throw ExitException.config(flag + "this URL has no valid HOST or HOST:PORT" + form);
        }
        if (kind == Kind.ALERTMANAGER && (url.getRawAuthority().contains("@") || url.getRawQuery() != null)) {
            throw ExitException.config(flag + "Prometheus takes no password and no query in this URL; leave them out,"
                    + " and add basic_auth to prometheus/prometheus.yml");
        }
        return new Notifications(kind, url);
    }

    private static boolean isServer(String authority) {
        Matcher server = SERVER.matcher(authority);
        if (!server.matches()) {
            return false;
        }
        int port = server.group(1) == null ? PORT : Integer.parseInt(server.group(1));
        return port >= 1 && port <= MAX_PORT;
    }

    /**
     * Adds this choice to the files of a directory.
     *
     * @param files the content of each file by its path
     * @param template returns a file of the repository's directory {@code grafana}
     */
    void addTo(Map<String, String> files, UnaryOperator<String> template) {
        files.put(FILE, HEADER + "\n" + kind.word() + (kind == Kind.NONE ? "" : " " + url) + "\n");
        if (kind == Kind.NONE) {
            return;
        }
        URI alertmanager = kind == Kind.WEBHOOK ? OWN_ALERTMANAGER : url;
        files.merge(
                "prometheus/prometheus.yml",
                """
                alerting:
                  alertmanagers:
                    - scheme: %s
                      path_prefix: %s
                      static_configs:
                        - targets: [%s]
                """.formatted(
                                alertmanager.getScheme(),
                                quoted(alertmanager.getPath().isEmpty() ? "/" : alertmanager.getPath()),
                                quoted(alertmanager.getRawAuthority())),
                String::concat);
        if (kind == Kind.WEBHOOK) {
            files.put(ALERTMANAGER_FILE, template.apply("alertmanager.yml").replace(EXAMPLE, quoted(url.toString())));
            String service = template.apply("alertmanager.compose.yaml").replaceFirst("(?s).*\nservices:\n", "");
            files.computeIfPresent("compose.yaml", (name, text) -> text.replace("\nvolumes:\n", service));
        }
    }

    /**
     * Writes a file of the directory. A webhook's URL is often a secret, so other users cannot read the two files that
     * have it. Alertmanager's container has another user, and gets its file mounted from within a private directory.
     */
    static void write(Path directory, String name, String text) throws ExitException {
        Path file = directory.resolve(name);
        if (name.equals(ALERTMANAGER_FILE)) {
            HostFiles.makePrivateDirectory(file.resolveSibling(""));
        }
        if (name.equals(FILE)) {
            HostFiles.writeSecret(file, text);
        } else {
            HostFiles.writePublic(file, text);
        }
    }

    /** A string of JSON is a string of YAML too. */
    private static String quoted(String text) {
        return Json.text(text).strip();
    }

    /** Returns a line for people. It leaves out the path of a webhook, which is often a secret. */
    String summary() {
        return switch (kind) {
            case NONE -> "Nobody is notified of alerts; to change that, add --webhook URL or --alertmanager URL.";
            case ALERTMANAGER -> "Alerts go to the Alertmanager at " + url + ".";
            case WEBHOOK ->
                "Alerts go to the webhook at " + url.getRawAuthority().replaceFirst(".*@", "") + ".";
        };
    }
}
