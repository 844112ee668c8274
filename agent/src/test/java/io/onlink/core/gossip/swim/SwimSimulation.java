package io.onlink.core.gossip.swim;

import io.onlink.core.gossip.swim.Mesh.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * Measures large meshes over many seeds, with packet loss: how long until the last member knows of a changed payload, a leave
 * and a death, and how often a live member is declared dead.
 */
public final class SwimSimulation {
    /** Results of all runs with one loss: times in milliseconds, -1 for never, and bytes per second and member. */
    record Result(double loss, List<Long> change, List<Long> leave, List<Long> death, long falseDeaths, double bytes) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "loss %2.0f %%: change %s, leave %s, death %s ms; false deaths %d; %.0f B/s a member",
                    loss * 100,
                    percentiles(change),
                    percentiles(leave),
                    percentiles(death),
                    falseDeaths,
                    bytes);
        }
    }

    /** With at least this many members, each run prints a line of its own. */
    private static final int LARGE = 1000;

    private SwimSimulation() {}

    /** Optional arguments, in this order: members, number of seeds, idle seconds in each run, first seed. */
    public static void main(String[] args) {
        int members = args.length > 0 ? Integer.parseInt(args[0]) : 1000;
        int seeds = args.length > 1 ? Integer.parseInt(args[1]) : 200;
        int seconds = args.length > 2 ? Integer.parseInt(args[2]) : 10;
        int from = args.length > 3 ? Integer.parseInt(args[3]) : 0;
        System.out.printf("%d members, %d seeds, p50/p90/p99/max until the last member knows%n", members, seeds);
        for (double loss : new double[] {0, 0.05, 0.2}) {
            System.out.println(run(members, seeds, seconds, loss, from));
        }
    }

    static Result run(int members, int seeds, int seconds, double loss, int from) {
        Result sum = new Result(loss, new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), 0, 0);
        List<Mesh> runs = IntStream.range(from, from + seeds)
                .parallel()
                .mapToObj(seed -> one(new Mesh(seed), members, seconds, sum))
                .toList();
        long deaths = runs.stream().mapToLong(mesh -> mesh.falseDeaths.size()).sum();
        double bytes =
                runs.stream().mapToDouble(mesh -> mesh.idleBytes).average().orElse(0);
        return new Result(loss, sum.change, sum.leave, sum.death, deaths, bytes);
    }

    private static Mesh one(Mesh mesh, int members, int seconds, Result sum) {
        mesh.loss = sum.loss;
        mesh.connected(members);
        mesh.run(2000);
        mesh.bytes = 0;
        mesh.run(seconds * 1000L);
        mesh.idleBytes = (double) mesh.bytes / seconds / members;
        Random random = new Random(members);
        List<Host> hosts = mesh.hosts;

        Host changed = hosts.get(random.nextInt(members / 3));
        Bytes news = Mesh.text("changed");
        changed.advertise("changed");
        long change = mesh.untilAll(60_000, host -> host == changed || host.knowsPayload(changed, news));
        Host leaver = hosts.get(members / 3 + random.nextInt(members / 3));
        leaver.leave();
        long leave = mesh.untilAll(60_000, host -> host == leaver || host.memberFor(leaver) == null);
        Host gone = hosts.get(members * 2 / 3 + random.nextInt(members / 3));
        gone.down = true;
        long death = mesh.untilAll(60_000, host -> host == gone || host.memberFor(gone) == null);
        synchronized (sum) {
            sum.change.add(change);
            sum.leave.add(leave);
            sum.death.add(death);
            if (members >= LARGE) {
                System.out.printf(
                        "seed %d, loss %.2f: change %d, leave %d, death %d ms; false deaths %d%n",
                        mesh.seed, sum.loss, change, leave, death, mesh.falseDeaths.size());
            }
        }
        mesh.clear();
        return mesh;
    }

    private static String percentiles(List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        long never = sorted.stream().filter(m -> m < 0).count();
        return at(sorted, 0.5) + "/" + at(sorted, 0.9) + "/" + at(sorted, 0.99) + "/" + at(sorted, 1)
                + (never > 0 ? " (" + never + " never)" : "");
    }

    private static long at(List<Long> sorted, double share) {
        return sorted.get((int) Math.min(sorted.size() - 1L, Math.round(share * (sorted.size() - 1))));
    }
}
