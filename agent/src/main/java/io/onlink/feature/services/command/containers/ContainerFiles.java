package io.onlink.feature.services.command.containers;

import io.onlink.base.inet.Ip;
import io.onlink.base.inet.ServiceNames;
import io.onlink.feature.services.command.containers.Container.Condition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The lines of the files that describe the containers of one runtime. The record does no input or output. Each line has
 * only parsed addresses and checked names, so no label or alias can add a line of its own.
 *
 * @param names the lines {@code ADDRESS NAME #PID} for dnsmasq. A reverse lookup gets the first name of an address
 * @param services the lines {@code KIND NAME PID ADDRESS...} that the agent's class {@code Sighting} describes
 * @param shared one line for the user about each container name that several Compose projects use
 */
record ContainerFiles(List<String> names, List<String> services, List<String> shared) {
    /** Matches a valid DNS name, which may have up to {@link #MAX_NAME} characters (RFC 1035 section 2.3.4). */
    private static final Pattern NAME = Pattern.compile("[a-z0-9_-]{1,63}(\\.[a-z0-9_-]{1,63}){0,126}");

    private static final int MAX_NAME = 253;

    /** Computes the lines for these containers. {@code domain} is this host's DNS domain, such as {@code b.onlink}. */
    static ContainerFiles of(List<Container> containers, String domain) {
        List<Container> sorted = containers.stream()
                .sorted(Comparator.comparing(Container::name))
                .toList();
        List<String> names = new ArrayList<>();
        Set<String> services = new TreeSet<>();
        for (Container one : sorted) {
            names.addAll(names(one, domain));
            boolean wantsToServe = !one.labels().services().isEmpty() && one.condition() != Condition.ONE_OFF;
            if (wantsToServe && !one.isInNetwork()) {
                services.add("outside " + (isName(one.name()) ? one.name() : "-") + " " + one.pid());
            }
        }
        // The containers of a pod share their addresses.
        sorted.stream()
                .filter(Container::isInNetwork)
                .collect(Collectors.groupingBy(Container::addresses))
                .values()
                .forEach(pod -> services.addAll(services(pod)));
        return new ContainerFiles(names, List.copyOf(services), shared(sorted));
    }

    private static boolean isName(String text) {
        return text.length() <= MAX_NAME && NAME.matcher(text).matches();
    }

    private static List<String> names(Container container, String domain) {
        Set<String> names = new LinkedHashSet<>(container.names());
        Container.Labels labels = container.labels();
        if (names.contains(labels.composeService())) {
            names.add(labels.composeService() + "." + labels.project());
        }
        List<String> lines = new ArrayList<>();
        for (String name : names) {
            if (isName(name + "." + domain)) {
                container.addresses().forEach(ip -> lines.add(ip + " " + name + "." + domain + " #" + container.pid()));
            }
        }
        return lines;
    }

    /** Returns the service lines for the containers that share one address: a pod, or a single container. */
    private static List<String> services(List<Container> pod) {
        Container speaker = speaker(pod);
        String where = " " + speaker.pid() + " "
                + speaker.addresses().stream().map(Ip::toString).collect(Collectors.joining(" "));
        List<String> lines = new ArrayList<>();
        for (Container one : pod) {
            answeredByRuntime(one).forEach(name -> lines.add("local " + name + where));
            if (one.condition() == Condition.ONE_OFF) {
                continue;
            }
            List<String> aliases = one.names().stream()
                    .filter(name -> name.endsWith(ServiceNames.DOMAIN))
                    .toList();
            List<String> words = new ArrayList<>(one.labels().services());
            words.addAll(aliases);
            for (String word : words) {
                String name = ServiceNames.withoutDomain(word);
                if (!ServiceNames.isName(name)) {
                    lines.add("invalid -" + where);
                    continue;
                }
                lines.add(kind(speaker.condition()) + " " + name + where);
                if (one.labels().single()) {
                    lines.add("single " + name + where);
                } else if (aliases.contains(word)) {
                    lines.add("alias " + name + where);
                }
            }
        }
        return lines;
    }

    /**
     * Returns the container whose condition counts for the whole pod. A pod serves only if it has application
     * containers, and all of them serve.
     */
    private static Container speaker(List<Container> pod) {
        List<Condition> order =
                List.of(Condition.STOPPING, Condition.UNHEALTHY, Condition.SERVING, Condition.INFRA, Condition.ONE_OFF);
        return pod.stream()
                .min(Comparator.comparingInt((Container one) -> order.indexOf(one.condition()))
                        .thenComparingLong(Container::pid))
                .orElseThrow();
    }

    private static String kind(Condition condition) {
        return switch (condition) {
            case SERVING -> "up";
            case STOPPING -> "stopping";
            case UNHEALTHY, INFRA, ONE_OFF -> "unhealthy";
        };
    }

    /**
     * Returns the service names that the runtime's own DNS resolves to this container. Both runtimes answer an alias
     * NAME.onlink. Docker also appends ".onlink" to each name and to the host name.
     */
    private static List<String> answeredByRuntime(Container container) {
        boolean isDocker = !container.hostName().isEmpty();
        List<String> words = new ArrayList<>(container.names());
        words.add(container.hostName());
        return words.stream()
                .filter(word -> isDocker || word.endsWith(ServiceNames.DOMAIN))
                .map(ServiceNames::withoutDomain)
                .filter(ServiceNames::isName)
                .toList();
    }

    /**
     * Returns a line for each name in the network onlink that two Compose projects use. The second container may be
     * outside that network, because the runtime looks up a short name in all networks of the client.
     */
    private static List<String> shared(List<Container> containers) {
        Set<String> attached = new TreeSet<>();
        Map<String, Set<String>> projects = new TreeMap<>();
        List<Container> ofProjects = containers.stream()
                .filter(one -> isName(one.labels().project()))
                .toList();
        for (Container one : ofProjects) {
            if (one.isInNetwork()) {
                attached.add(one.labels().project());
                one.names().stream()
                        .filter(name -> isName(name) && !name.endsWith(ServiceNames.DOMAIN))
                        .forEach(name -> projects.computeIfAbsent(name, absent -> new TreeSet<>())
                                .add(one.labels().project()));
            }
        }
        for (Container one : ofProjects) {
            Set<String> users = projects.get(one.labels().composeService());
            if (!one.isInNetwork()
                    && users != null
                    && attached.contains(one.labels().project())) {
                users.add(one.labels().project());
            }
        }
        return projects.entrySet().stream()
                .filter(one -> one.getValue().size() > 1)
                .map(one -> one.getKey() + " in " + String.join(" and ", one.getValue()))
                .toList();
    }

    /**
     * Returns only the lines whose processes still run. These lines stay valid while the runtime gives no answer.
     *
     * @param stopping whether the runtime is stopping all its containers
     */
    ContainerFiles ofRunning(LongPredicate runs, boolean stopping) {
        List<String> left =
                names.stream().filter(line -> hasProcess(line, runs)).toList();
        return new ContainerFiles(
                left,
                services.stream()
                        .filter(line -> hasProcess(line, runs))
                        .map(line -> stopping ? line.replaceFirst("^up ", "stopping ") : line)
                        .toList(),
                left.isEmpty() ? List.of() : shared);
    }

    /** Returns these lines and those of {@code other}, without duplicates. */
    ContainerFiles and(ContainerFiles other) {
        return new ContainerFiles(both(names, other.names), both(services, other.services), both(shared, other.shared));
    }

    private static List<String> both(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).distinct().toList();
    }

    /** Returns the IDs of the processes that have a line. */
    List<Long> processes() {
        return both(names, services).stream()
                .flatMap(ContainerFiles::process)
                .distinct()
                .toList();
    }

    private static boolean hasProcess(String line, LongPredicate runs) {
        return process(line).anyMatch(runs::test);
    }

    /** Returns the process ID in a name line or service line. It is the third word in both. */
    private static Stream<Long> process(String line) {
        String[] words = line.replace("#", "").split(" ", -1);
        return words.length > 2 && words[2].matches("[0-9]{1,9}") ? Stream.of(Long.valueOf(words[2])) : Stream.empty();
    }
}
