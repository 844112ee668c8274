package io.onlink.feature.kubernetes;

import io.onlink.base.config.Config;
import io.onlink.base.config.ConfigException;
import io.onlink.base.config.ConfigReader;
import io.onlink.base.config.InputText;
import io.onlink.base.config.Setting;
import io.onlink.base.crypto.MeshKey;
import io.onlink.base.error.ExitException;
import io.onlink.base.error.IoErrors;
import io.onlink.base.http.Json;
import io.onlink.base.http.Tree;
import io.onlink.base.inet.Family;
import io.onlink.base.inet.Prefix;
import io.onlink.core.mesh.NodeName;
import io.onlink.core.state.AtomicFiles;
import io.onlink.core.state.NodeStateFile;
import io.onlink.core.state.PeerCacheFile;
import io.onlink.core.status.Problem;
import io.onlink.linux.rtnetlink.ProcFiles;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * {@code onlink kubernetes}: runs before the agent in its pod. It creates the mesh key of a new cluster, and writes the settings that follow
 * from the cluster to a file. With that file, the agent starts without the API server.
 */
public final class Preparation {
    /** The settings file in the state directory. */
    public static final String FILE = "kubernetes.yaml";

    private static final String AUTO = "auto";
    private static final String POD_CIDRS = "pod-cidrs";

    /** That of flannel and kind. */
    private static final String USUAL_NETWORK = "10.244.0.0/16";

    private static final Pattern POD_SUBNET = Pattern.compile("(?m)^ +podSubnet: *[\"']?([0-9A-Fa-f.:/, ]+)");

    private final Config config;
    private final Map<String, String> environment;
    private final Api api;
    private final Nodes nodes;
    private final ClusterSecret shared;
    private final Path file;
    private final NodeStateFile state;
    private final PrintStream out;

    /** A person has to act, or a controller has yet to. */
    private static final class NotYet extends Exception {
        private static final long serialVersionUID = 1;

        NotYet(String text) {
            super(text);
        }
    }

    /** @throws ConfigException if one of the settings that it needs is invalid. The agent checks the others */
    Preparation(Map<String, String> environment, Api api, PrintStream out) throws ConfigException {
        Map<String, String> needed = new HashMap<>(environment);
        needed.keySet()
                .retainAll(Stream.of(
                                Setting.NODE_NAME,
                                Setting.SEED,
                                Setting.KEY_FILE,
                                Setting.INSECURE,
                                Setting.STATE_DIR,
                                Setting.RUN_DIR)
                        .map(Setting::variable)
                        .toList());
        this.config = new ConfigReader()
                .read(List.of("--config=/dev/null", "--subnet=auto", "--overlay-cidr=" + USUAL_NETWORK), needed);
        this.environment = environment;
        this.api = api;
        this.nodes = new Nodes(api);
        this.shared = new ClusterSecret(config, api);
        this.file = config.stateDir().resolve(FILE);
        this.state = new NodeStateFile(config.stateDir(), new NodeName(config.nodeName()));
        this.out = out;
    }

    /**
     * Tries until it succeeds, and prints what it waits for.
     *
     * @param environment the variables of the pod, with the agent's settings
     * @throws ExitException outside a pod, or if the file cannot be written
     */
    public static void run(Map<String, String> environment, PrintStream out) throws ConfigException, ExitException {
        Api api = Api.ofPod(environment);
        Preparation preparation = new Preparation(environment, api, out);
        Backoff backoff = new Backoff(new SplittableRandom());
        while (!preparation.attempt()) {
            LockSupport.parkNanos(backoff.next());
        }
    }

    /** Returns whether the agent can start. */
    boolean attempt() throws ExitException {
        try {
            return attemptOrReuse();
        } catch (NotYet e) {
            out.println(e.getMessage());
            return false;
        } catch (IOException e) {
            throw ExitException.unavailable("kubernetes: " + IoErrors.text(e) + "; check the volumes of the pod");
        }
    }

    /** The file of another pod or boot may name a prefix that another Node has by now. */
    private boolean attemptOrReuse() throws NotYet, IOException {
        String header = "# For the pod " + environment.getOrDefault("POD_UID", "") + " in " + ProcFiles.here() + "\n";
        try {
            String settings = prepare();
            AtomicFiles.replace(file, StandardCharsets.UTF_8.encode(header + settings));
            out.print(settings);
            return true;
        } catch (ApiException e) {
            boolean known = Files.exists(file) && Files.readString(file).startsWith(header) && hasKey();
            out.println(Problem.printable(e.text())
                    + (known ? "; using the settings of the last start" : "; trying again"));
            return known;
        }
    }

    /** Returns the settings as YAML. */
    private String prepare() throws ApiException, NotYet, IOException {
        ClusterNode own = nodes.get(config.nodeName());
        boolean auto = !agreedSubnets(own).equals(POD_CIDRS) || isSet(Setting.SUBNET);
        if (!auto && own.podCidrs().isEmpty()) {
            throw new NotYet("waiting for spec.podCIDRs of the Node " + config.nodeName()
                    + "; 'kubectl describe node' shows why it has none");
        }
        List<Prefix> network = podNetwork();
        if (auto) {
            checkKeepsSubnets(network);
        } else {
            checkInside(own.podCidrs(), network);
        }
        if (!own.subnetLabel().equals(auto ? AUTO : POD_CIDRS)) {
            nodes.label(config.nodeName(), auto ? AUTO : POD_CIDRS);
        }
        return "subnet: " + (auto ? AUTO : Json.text(own.podCidrs())) + "\noverlay-cidr: " + Json.text(network) + "\n";
    }

    private boolean isSet(Setting setting) {
        return environment.containsKey(setting.variable());
    }

    /** Completes the Secret. Of several writers, the first wins. */
    private String agreedSubnets(ClusterNode own) throws ApiException, NotYet, IOException {
        if (shared.needsRepair()) {
            shared.repair().ifPresent(out::println);
        }
        Tree secret = shared.get();
        Optional<String> earlier = stored(secret).isPresent() ? stored(secret) : traces(own);
        // Another agent may have written the Secret and its label meanwhile.
        secret = stored(secret).isPresent() ? secret : shared.get();
        boolean needsKey = !hasKey() && secret.text("data", "key").isEmpty();
        if (needsKey && earlier.isPresent()) {
            throw new NotYet(
                    "there is no mesh key, but a mesh has existed here, or seeds are set. Store its key, or else a new one of"
                            + " 'onlink keygen', which interrupts traffic until all nodes have it: kubectl -n "
                            + api.account.namespace()
                            + " create secret generic onlink-key --from-file=key=FILE");
        }
        if (stored(secret).isPresent()) {
            return stored(secret).orElseThrow();
        }
        String subnets = earlier.isPresent()
                ? earlier.get()
                : !isSet(Setting.SUBNET) && allocatesPodCidrs(own) ? POD_CIDRS : AUTO;
        shared.add(
                secret,
                needsKey
                        ? Map.of("subnets", subnets, "key", MeshKey.newText(new SecureRandom()) + "\n")
                        : Map.of("subnets", subnets));
        if (needsKey) {
            out.println("created the mesh key in the Secret " + ClusterSecret.NAME);
        }
        return subnets;
    }

    private static Optional<String> stored(Tree secret) {
        return Optional.of(new String(
                                Base64.getMimeDecoder().decode(secret.text("data", "subnets")), StandardCharsets.UTF_8)
                        .strip())
                .filter(text -> !text.isEmpty());
    }

    private boolean hasKey() {
        return config.insecure() || Files.exists(config.keyFile());
    }

    /** The kind of subnets, if a mesh has existed although the Secret is empty: before its loss, or at the seeds. */
    private Optional<String> traces(ClusterNode own) throws ApiException, IOException {
        Optional<String> label = own.subnetLabel().isEmpty() ? nodes.anyLabel() : Optional.of(own.subnetLabel());
        if (label.isPresent()) {
            return label;
        } else if (Files.exists(file)) {
            return Optional.of(Files.readString(file).contains("subnet: " + AUTO) ? AUTO : POD_CIDRS);
        }
        return state.nextGeneration() > 1 || !config.seeds().isEmpty() ? Optional.of(AUTO) : Optional.empty();
    }

    /** This Node may be too new to have any. */
    private boolean allocatesPodCidrs(ClusterNode own) throws ApiException {
        return !own.podCidrs().isEmpty()
                || nodes.linux(ClusterNode::live, Nodes.PAGE).stream()
                        .anyMatch(node -> !node.podCidrs().isEmpty());
    }

    /** The API has no field for it, but kubeadm keeps its settings in a ConfigMap. */
    private List<Prefix> podNetwork() throws ApiException, NotYet {
        String given = environment.get(Setting.OVERLAY_CIDR.variable());
        try {
            return InputText.values(given == null ? kubeadmNetwork().orElse(USUAL_NETWORK) : given).stream()
                    .map(Prefix::parse)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new NotYet(
                    "the pod network is invalid: " + e.getMessage() + "; set " + Setting.OVERLAY_CIDR.variable());
        }
    }

    private Optional<String> kubeadmNetwork() throws ApiException {
        try {
            Matcher found = POD_SUBNET.matcher(
                    api.get("namespaces/kube-system/configmaps/kubeadm-config").text("data", "ClusterConfiguration"));
            return found.find() ? Optional.of(found.group(1)) : Optional.empty();
        } catch (ApiException e) {
            if (e.isForbidden() || e.missing.equals("configmaps")) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Only a setting may make the agent drop peers or choose another subnet, not a default. */
    private void checkKeepsSubnets(List<Prefix> network) throws NotYet {
        List<Prefix> own = state.subnets();
        if (!isSet(Setting.OVERLAY_CIDR)) {
            checkInside(own, network);
            checkInside(
                    PeerCacheFile.read(config.stateDir()).stream()
                            .flatMap(advert -> advert.subnets().stream())
                            .toList(),
                    network);
        }
        boolean otherFamily = !isSet(Setting.OVERLAY_CIDR)
                && network.stream()
                        .anyMatch(prefix -> prefix.family().among(own).isEmpty());
        boolean otherLength = !isSet(Setting.SUBNET)
                && own.stream().anyMatch(subnet -> subnet.length() != (subnet.family() == Family.IPV4 ? 24 : 64));
        if (!own.isEmpty() && (otherFamily || otherLength)) {
            throw new NotYet("this node would not keep its subnet " + Prefix.joined(own)
                    + "; set ONLINK_SUBNET and ONLINK_OVERLAY_CIDR as before, or to the new values");
        }
    }

    private static void checkInside(List<Prefix> subnets, List<Prefix> network) throws NotYet {
        for (Prefix subnet : subnets) {
            if (network.stream().noneMatch(prefix -> prefix.contains(subnet))) {
                throw new NotYet("the subnet " + subnet + " is outside the pod network "
                        + Prefix.joined(network) + "; set " + Setting.OVERLAY_CIDR.variable()
                        + " to the cluster's, which is --cluster-cidr of kube-controller-manager");
            }
        }
    }
}
