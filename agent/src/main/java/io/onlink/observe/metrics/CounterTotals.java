package io.onlink.observe.metrics;

import java.util.HashMap;
import java.util.Map;

/**
 * Sums what the counters of one nftables table have added since the first reading. Any thread may call it.
 *
 * <p>A saved firewall restores such counters with their old values. Prometheus would take a lower value for a restart
 * from 0, and a higher value for traffic. So the first reading of each new table adds nothing.
 */
public final class CounterTotals<K> {
    /** This handle stands for a missing table, and for counters that belong to no table. */
    public static final long NO_TABLE = 0;

    private final Map<K, Long> totals = new HashMap<>();
    private Map<K, Long> last = Map.of();
    private long lastTable = -1;

    /**
     * Takes the present values, and returns the totals. A counter that is deleted from its table loses its total.
     *
     * @param table the handle of the table, which the kernel changes whenever the table is created again
     */
    public synchronized Map<K, Long> follow(long table, Map<K, Long> values) {
        boolean sameTable = table == lastTable;
        if (sameTable && table != NO_TABLE) {
            totals.keySet().retainAll(values.keySet());
        }
        values.forEach((key, value) ->
                totals.merge(key, sameTable ? Math.max(0, value - last.getOrDefault(key, 0L)) : 0, Long::sum));
        last = Map.copyOf(values);
        lastTable = table;
        return Map.copyOf(totals);
    }
}
