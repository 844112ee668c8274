package io.onlink.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * This program runs simulations: {@code Simulation [SEEDS [FROM [HOSTS [auto|broken|hub|nat|homes|lives]]]]}.
 *
 * <p>SEEDS is the number of random seeds, FROM is the first seed, and HOSTS is the maximum number of hosts, 50 by
 * default. HOSTS 0 selects the short simulations of the unit tests. With {@code auto}, the hosts choose their subnets.
 * With {@code broken}, some pairs of hosts never reach each other directly. The other modes run the plans of the same
 * names in {@link Plan}. If SEEDS is 1, all events are printed.
 */
public final class Simulation {
    static final int MAX_HOSTS = 50;
    private static final int REPORT_INTERVAL = 100;

    private Simulation() {}

    /**
     * Prints each violated invariant with the command that reproduces it, and exits with 1 if there was a violation.
     */
    public static void main(String[] args) {
        long seeds = args.length > 0 ? Long.parseLong(args[0]) : 1;
        long from = args.length > 1 ? Long.parseLong(args[1]) : 0;
        int hosts = args.length > 2 ? Integer.parseInt(args[2]) : MAX_HOSTS;
        String mode = args.length > 3 ? args[3] : "";
        Totals totals = new Totals();
        for (long seed = from; seed < from + seeds; seed++) {
            Plan plan = switch (mode) {
                case "auto" -> plan(seed, hosts).withAutoSubnets();
                case "nat" -> Plan.nat(seed, hosts);
                case "homes" -> Plan.homes(seed);
                case "lives" -> Plan.lives(seed);
                case "hub" -> Plan.hub(seed);
                case "broken" -> Plan.broken(seed, hosts);
                default -> plan(seed, hosts);
            };
            World.Result result = run(plan, seeds == 1 ? System.out::println : World.NO_LOG);
            totals.add(result);
            if (!result.passed()) {
                System.out.println(report(result, hosts));
            }
            if (seeds == 1) {
                System.out.printf(Locale.ROOT, "%s, hash %016x%n", result.plan(), result.hash());
            } else if (totals.runs % REPORT_INTERVAL == 0) {
                System.out.println(totals);
            }
        }
        System.out.println(totals);
        System.exit(totals.failed == 0 ? 0 : 1);
    }

    /** This class sums up the results of all simulations so far. */
    private static final class Totals {
        private final Map<Integer, Integer> sizes = new TreeMap<>();
        private final long startedAt = cpuTime();
        private long runs;
        private long failed;
        private long hosts;
        private long events;
        private long nanos;

        private static long cpuTime() {
            return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
        }

        void add(World.Result result) {
            runs++;
            failed += result.passed() ? 0 : 1;
            hosts += result.plan().hosts();
            events += result.events();
            nanos += result.plan().length();
            sizes.merge(result.plan().hosts() / 10 * 10, 1, Integer::sum);
        }

        @Override
        public String toString() {
            double cpu = (cpuTime() - startedAt) / 1e9;
            StringBuilder text = new StringBuilder();
            sizes.forEach((size, count) -> text.append(", ")
                    .append(count)
                    .append(" of ")
                    .append(Math.max(2, size))
                    .append(" to ")
                    .append(size + 9));
            return String.format(
                    Locale.ROOT,
                    "%d seeds, %d failed; %d hosts%s; %d virtual minutes, %d events, %.1f s of CPU time, %.2f s each",
                    runs,
                    failed,
                    hosts,
                    text,
                    nanos / VirtualTime.SECOND / 60,
                    events,
                    cpu,
                    cpu / runs);
        }
    }

    private static Plan plan(long seed, int hosts) {
        return hosts == 0 ? Plan.brief(seed) : Plan.of(seed, hosts);
    }

    /** Returns a text with the violated invariants of a simulation and the command that reproduces them. */
    static String report(World.Result result, int hosts) {
        return "seed " + result.plan().seed() + ", " + result.plan().hosts() + " hosts:\n"
                + String.join("\n", result.violations()) + "\nrepeat with: lab/measure/simulate 1 "
                + result.plan().seed() + " " + hosts
                + " " + result.plan().mode();
    }

    /** Runs one simulation without printing its event log. */
    static World.Result run(Plan plan) {
        return run(plan, World.NO_LOG);
    }

    private static World.Result run(Plan plan, Consumer<String> eventLog) {
        Logger log = (Logger) LoggerFactory.getLogger("io.onlink");
        Level before = log.getLevel();
        log.setLevel(Level.OFF);
        Path disks = directory();
        try {
            return World.run(plan, disks, eventLog);
        } finally {
            log.setLevel(before);
            deleteTree(disks);
        }
    }

    private static Path directory() {
        try {
            return Files.createTempDirectory("onlink-sim");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void deleteTree(Path disks) {
        try (Stream<Path> all = Files.walk(disks)) {
            for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
