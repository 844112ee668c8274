# Alerts for Onlink. One job per mesh, with a name that begins with onlink, scraped every 15 s to 1 min.
# All rules are in one group, so that alerts use values recorded at the same moment.
groups:
  - name: onlink
    rules:
      # A series can end without a staleness marker: when a host with its own collector stops, or Prometheus restarts.
      # Prometheus then repeats the last sample for five minutes, so the rules must leave out such samples themselves.
      - record: instance:onlink_scrape:timestamp
        expr: max by (job, instance) (timestamp(up{job=~"onlink.*"}))
      # A sample is stale unless it is newer than the scrape that was known 90 s ago. Both times are from one clock.
      # A series that exists only at times is compared with this time, because its host may be back from a reboot.
      - record: instance:onlink_stale:timestamp
        expr: instance:onlink_scrape:timestamp offset 90s
      # All samples of these hosts are stale.
      - record: instance:onlink_stale
        expr: group by (job, instance) (instance:onlink_scrape:timestamp <= instance:onlink_stale:timestamp)
      # The name of each target's host, as the label node. It stays while the agent does not answer.
      - record: instance:onlink_name
        expr: |-
          group by (job, instance, node) (onlink_node_info)
          or on (job, instance) (instance:onlink_name and on (job, instance) up)
          or on (job, instance) label_replace(
            group by (job, instance) (up{job=~"onlink.*"}), "node", "$1", "instance", "(.*)")
      # Agents without a peer while at least two other agents have peers. They miss all healthy hosts and services.
      - record: instance:onlink_alone
        expr: |-
          group by (job, instance) (
            onlink_members{state="alive"} == 0 unless on (job, instance) instance:onlink_stale
            and on (job) count by (job) (
              onlink_members{state="alive"} > 0 unless on (job, instance) instance:onlink_stale) > 1)
      # The mesh key of each agent.
      - record: instance:onlink_key
        expr: group by (job, instance, fingerprint) (onlink_gossip_key_info{index="0"})
      # Lasting hosts that survivors miss. A host that answers Prometheus with the survivor's key is only cut off.
      - record: job:onlink_hosts_gone
        expr: |-
          group by (job, node) (
            onlink_host_gone
            unless timestamp(onlink_host_gone) <= on (job, instance) group_left () instance:onlink_stale:timestamp
            unless on (job, instance) instance:onlink_alone
            unless on (job, instance, node) (
              onlink_host_gone * on (job, instance) group_left (fingerprint) instance:onlink_key
              and on (job, node, fingerprint) (
                instance:onlink_key * on (job, instance) group_left (node) instance:onlink_name
                unless on (job, instance) instance:onlink_stale)))
      # Hosts that do not answer or are gone. A host that is gone has its name as instance, unless its target is down.
      - record: instance:onlink_down
        expr: |-
          group by (job, instance) (
            up{job=~"onlink.*"} == 0 unless on (job, instance) instance:onlink_stale
            or label_replace(
              job:onlink_hosts_gone unless on (job, node) (
                instance:onlink_name and on (job, instance) up == 0 unless on (job, instance) instance:onlink_stale),
              "instance", "$1", "node", "(.*)"))
      # Targets at which an agent of another mesh answers in place of a host that is gone.
      - record: instance:onlink_stranger
        expr: instance:onlink_down and on (job, instance) up == 1
      # Hosts that find no subnet. Prometheus cannot see them, so their instance is their name.
      - record: instance:onlink_without_subnet
        expr: |-
          group by (job, instance) (label_replace(
            group by (job, node) (
              onlink_host_without_subnet unless timestamp(onlink_host_without_subnet)
                <= on (job, instance) group_left () instance:onlink_stale:timestamp),
            "instance", "$1", "node", "(.*)"))
      # Agents scraped in the last 5 minutes that see at least one other. One missed scrape makes no difference.
      # Hosts that are no longer targets do not count, or constant replacements would look like missing members.
      - record: job:onlink_agents:count5m
        expr: |-
          count by (job) (
            max_over_time(onlink_members{state="alive"}[5m]) > 0 and on (job, instance) up
            unless on (job, instance) (instance:onlink_stranger or instance:onlink_stale))
      # How many of these an agent does not see.
      - record: instance:onlink_members_missing:max5m
        expr: |-
          job:onlink_agents:count5m - on (job) group_right () (max_over_time(onlink_members{state="alive"}[5m]) + 1)
          unless on (job, instance) (instance:onlink_stranger or instance:onlink_stale)
      # Different views of a mesh; 1 when all agents agree.
      - record: job:onlink_membership_views:count
        expr: |-
          count by (job) (count by (job, hash) (
            onlink_membership_view_info unless on (job, instance) instance:onlink_stranger
            unless timestamp(onlink_membership_view_info)
              <= on (job, instance) group_left () instance:onlink_stale:timestamp))
      # Missing routes that no conflict with another program explains.
      - record: instance:onlink_routes_missing
        expr: |-
          onlink_routes_desired - onlink_routes_installed - on (job, instance) sum by (job, instance) (onlink_route_conflicts)
          unless on (job, instance) instance:onlink_stale
      # Routes that another program changed and the agent restored.
      - record: instance:onlink_route_drift_repairs:increase15m
        expr: sum by (job, instance) (increase(onlink_route_drift_repairs_total[15m]))
      # Time from a change of the mesh to the route in the kernel, 99th percentile.
      - record: job:onlink_convergence_duration_seconds:p99_30m
        expr: histogram_quantile(0.99, sum by (job, le) (rate(onlink_convergence_duration_seconds_bucket[30m])))
      # How many took more than 5 s, or 10 s for a removal: a silent host behind NAT has 7 s to answer.
      # The label is le="5.0" in the text format and le="5" in protobuf.
      - record: job:onlink_convergence_late:increase30m
        expr: |-
          sum by (job) (increase(onlink_convergence_duration_seconds_bucket{le="+Inf"}[30m]))
          - sum by (job) (
            increase(onlink_convergence_duration_seconds_bucket{kind="join", le=~"5([.]0)?"}[30m])
            or increase(onlink_convergence_duration_seconds_bucket{kind="leave", le=~"10([.]0)?"}[30m]))
      # The faults of each pair of hosts, by their kind. The mean loss stays high after an outage, but not the loss.
      # A narrow path is a fault only if the agent reports an error, because its routes have the right MTU otherwise.
      - record: instance:onlink_pair_faults
        expr: |-
          group by (job, instance, peer, kind) (
            label_replace(
              label_replace(
                (onlink_peer_verdict{verdict=~"protocol_4_dropped|indirect_only|no_keys|one_way|guard_drops"}
                or onlink_peer_verdict{verdict="black_hole"} and on (job, instance) onlink_problems{code="black_hole"})
                unless timestamp(onlink_peer_verdict{verdict!="ok"})
                  <= on (job, instance) group_left () instance:onlink_stale:timestamp,
                "kind", "$1", "verdict", "(.*)"),
              "kind", "blocked", "verdict", "protocol_4_dropped|indirect_only|no_keys") == 1
            or label_replace(
              onlink_peer_relay == 1
              unless timestamp(onlink_peer_relay) <= on (job, instance) group_left () instance:onlink_stale:timestamp,
              "kind", "relayed", "", "")
            or label_replace(
              onlink_peer_encryption{state=~"negotiating|blocked|exposed|refused|failed"} == 1
              unless timestamp(onlink_peer_encryption{state!="encrypted"})
                <= on (job, instance) group_left () instance:onlink_stale:timestamp,
              "kind", "plain", "", "")
            or label_replace(
              avg_over_time(onlink_peer_probe_loss_ratio[5m]) > 0.2 and onlink_peer_probe_loss_ratio > 0.1
              and on (job, instance, peer) onlink_peer_verdict{verdict=~"ok|lossy"}, "kind", "lossy", "", ""))
          unless on (job, instance) instance:onlink_stale
      # The number of these faults on each host. It also covers the peers that have no series of their own.
      - record: instance:onlink_pair_faults:count
        expr: |-
          sum by (job, instance, kind) (
            label_replace(
              label_replace(
                onlink_paths{verdict=~"protocol_4_dropped|indirect_only|no_keys|one_way|guard_drops"}
                or onlink_paths{verdict="black_hole"} and on (job, instance) onlink_problems{code="black_hole"},
                "kind", "$1", "verdict", "(.*)"),
              "kind", "blocked", "verdict", "protocol_4_dropped|indirect_only|no_keys")
            or label_replace(onlink_relayed_peers, "kind", "relayed", "", "")
            or label_replace(onlink_encryption_peers{state=~"negotiating|blocked|exposed|refused|failed"}, "kind", "plain", "", "")
            or instance:onlink_pair_faults{kind="lossy"}) > 0
          unless on (job, instance) instance:onlink_stale
      # Hosts that cause the faults of their pairs: they have at least two, with most of their peers, and no other host
      # has many more. The label peer has the name of the host itself, so that it matches the other end of each pair.
      - record: instance:onlink_pair_faults:most
        expr: |-
          max without (node) (label_replace(
            ((instance:onlink_pair_faults:count >= 2 > on (job, instance) group_left () sum by (job, instance) (onlink_paths) / 2)
              >= on (job, kind) group_left () 0.75 * max by (job, kind) (instance:onlink_pair_faults:count))
            * on (job, instance) group_left (node) instance:onlink_name,
            "peer", "$1", "node", "(.*)"))
      # Those of them that lose their traffic. That hides their other faults too.
      - record: instance:onlink_paths_broken
        expr: instance:onlink_pair_faults:most{kind=~"blocked|one_way|guard_drops"}
      # One series for each cause: a host, or else a pair. A series without peer has the number of peers.
      # A firewall may hide a host from Prometheus too, so a host that is down also explains the faults of its pairs.
      - record: instance:onlink_pair_faults:cause
        expr: |-
          max without (peer) (
            instance:onlink_paths_broken
            or (instance:onlink_pair_faults:most unless on (job, instance) instance:onlink_paths_broken))
          or (
            instance:onlink_pair_faults
            or on (job, instance, kind) (instance:onlink_pair_faults:count unless on (job, kind) instance:onlink_pair_faults:most))
          unless on (job, instance, kind) instance:onlink_pair_faults:most
          unless on (job, peer, kind) instance:onlink_pair_faults:most
          unless on (job, instance) instance:onlink_paths_broken
          unless on (job, peer) instance:onlink_paths_broken
          unless on (job, peer) label_replace(
            instance:onlink_name and on (job, instance) instance:onlink_down, "peer", "$1", "node", "(.*)")
      # Shared settings in which a host differs from the median of the named values. That is the majority's value, if one has it.
      # A default has to follow a named value too. An agent of 0.8.0 does not tell the two apart, so no default follows its values.
      # For "mesh settings", the value is the number of the last change, and a host differs if it lacks the newest one.
      - record: instance:onlink_setting_differs
        expr: |-
          group by (job, instance, setting) ((
            onlink_shared_setting_hash{setting!="mesh settings"} != on (job, setting) group_left () max by (job, setting) (
              onlink_shared_setting_hash
              <= on (job, setting) group_left () quantile by (job, setting) (0.5, onlink_shared_setting_hash))
            or onlink_shared_setting_hash{setting="mesh settings"}
              < on (job, setting) group_left () max by (job, setting) (onlink_shared_setting_hash)
            or onlink_default_setting_hash != on (job, setting) group_left () max by (job, setting) (
              onlink_shared_setting_hash and on (job, instance) onlink_default_setting_hash))
            unless on (job, instance) instance:onlink_stranger
            or instance:onlink_setting_differs and on (job, instance) up == 0)
          unless on (job, instance) instance:onlink_stale
      # The hosts that have an instance of a service.
      - record: instance:onlink_serving
        expr: |-
          onlink_service_instances > 0
          unless timestamp(onlink_service_instances) <= on (job, instance) group_left () instance:onlink_stale:timestamp
      # When each host last had an instance of a service. The value stays for two days after the service's last instance.
      # It is 0 once only other hosts serve, or the host has left.
      - record: job:onlink_service_served:timestamp
        expr: |-
          time() * group by (job, name, node) (
            instance:onlink_serving * on (job, instance) group_left (node) instance:onlink_name)
          or 0 * (last_over_time(job:onlink_service_served:timestamp[1h]) > 0
            and on (job, name) instance:onlink_serving)
          or 0 * (job:onlink_service_served:timestamp > 0
            and on (job, node) (instance:onlink_name offset 1s unless on (job, node) instance:onlink_name))
          or last_over_time(job:onlink_service_served:timestamp[1h]) > time() - 2 * 86400
      # The drains of each host. A drain of the whole host counts for each service that it has served.
      - record: job:onlink_service_drains
        expr: |-
          group by (job, name, node) (
            onlink_service_drained * on (job, instance) group_left (node) instance:onlink_name
            or job:onlink_service_served:timestamp and on (job, node) (
              instance:onlink_name and on (job, instance) onlink_service_drained{name="*"}))
      # Services without an instance, with the host of the last one. The agents report the losses that they have seen.
      # They take a shutdown for a drain, so the history adds the services whose last host answers and has no drain.
      # If the last host has left, a drain on any host counts.
      - record: job:onlink_services_down
        expr: |-
          (
            group by (job, name, node) (
              onlink_service_lost unless on (job, instance) (instance:onlink_alone or instance:onlink_stranger)
              unless timestamp(onlink_service_lost) <= on (job, instance) group_left () instance:onlink_stale:timestamp)
            unless (
              group by (job, name, node) (onlink_service_lost and on (job, name) onlink_service_drained)
              unless on (job, node) instance:onlink_name)
            or on (job, name) (
              group by (job, name, node) (
                job:onlink_service_served:timestamp > 0 and on (job, node) (
                  instance:onlink_name and on (job, instance) up == 1 unless on (job, instance) instance:onlink_stranger)
                or job:onlink_service_served:timestamp > 0 and job:onlink_services_down)
              unless on (job, node) (instance:onlink_name and on (job, instance) instance:onlink_stale)
              unless on (job, name) (job:onlink_service_drains and job:onlink_service_served:timestamp > 0))
          )
          unless on (job, name) instance:onlink_serving
          unless job:onlink_service_drains
      # For the dashboards: the bad paths of each host, and the share of its paths that work, or -1 while it is down.
      - record: instance:onlink_paths_bad
        expr: |-
          sum by (job, instance) (onlink_paths{verdict!~"ok|black_hole|not_probed"})
          unless on (job, instance) instance:onlink_stale
      - record: instance:onlink_paths_working:ratio
        expr: |-
          -instance:onlink_down
          or sum by (job, instance) (onlink_paths{verdict=~"ok|lossy|black_hole"})
          / (sum by (job, instance) (onlink_paths{verdict!="not_probed"}) > 0)
          unless on (job, instance) instance:onlink_stale
      # For the dashboards: the events of the last minute, as the host that has seen most of them counts them.
      - record: job:onlink_member_events:increase1m
        expr: max by (job, event) (clamp_min(onlink_member_events_total - onlink_member_events_total offset 1m, 0))
      # For the dashboards: the start of each agent, with its version. It stays while the agent does not answer.
      - record: instance:onlink_start:timestamp
        expr: |-
          max by (job, instance, version) (
            onlink_build_info * on (job, instance) group_left () process_start_time_seconds)
          or on (job, instance) (instance:onlink_start:timestamp and on (job, instance) up)
      # For the dashboards: the hosts that a survivor misses.
      - record: job:onlink_hosts_missed
        expr: |-
          group by (job, node) (
            onlink_host_gone unless on (job, instance) instance:onlink_alone
            unless timestamp(onlink_host_gone) <= on (job, instance) group_left () instance:onlink_stale:timestamp)
      # For the marks in the graphs: the time of each new event. The offset of 1 s selects the previous evaluation.
      # The time of a start follows from the uptime, because the host's clock may be wrong.
      # A death between two scrapes and that of a short-lived host are only counted, so their marks name no host.
      - record: instance:onlink_event:timestamp
        expr: |-
          (
            label_replace(
              instance:onlink_start:timestamp unless on (job, instance) instance:onlink_start:timestamp offset 1s,
              "event", "join", "", "")
            or label_replace(
              instance:onlink_start:timestamp != instance:onlink_start:timestamp offset 1s, "event", "restart", "", "")
            or on (job, instance) label_replace(
              instance:onlink_start:timestamp unless instance:onlink_start:timestamp offset 1s,
              "event", "upgrade", "", "")
          ) * 0 + on (job, instance) group_left () (time() - (onlink_uptime_seconds < 300))
          or label_replace(
            label_replace(
              time() * (job:onlink_hosts_missed unless job:onlink_hosts_missed offset 1s),
              "instance", "$1", "node", "(.*)")
            or on (job) label_replace(
              (time() - 60) * group by (job) (job:onlink_member_events:increase1m{event="fail"} offset 1m > 0)
              unless on (job) present_over_time(instance:onlink_event:timestamp{event="death"}[3m]),
              "instance", "A host", "", ""),
            "event", "death", "", "")
      # For the dashboards: the busiest hosts.
      - record: instance:onlink_transmit_bytes:rate5m
        expr: sum by (job, instance) (rate(onlink_carrier_bytes_total{direction="transmit"}[5m]))
      # For the dashboards: the worst fault of each host as the label state. A worse host has a higher value.
      - record: instance:onlink_state
        expr: |-
          max by (job, instance, state) (
            label_replace(instance:onlink_down * 7, "state", "down", "", "")
            or on (job, instance) label_replace(instance:onlink_without_subnet * 6, "state", "no subnet", "", "")
            or on (job, instance) label_replace(
              instance:onlink_alone * 5 or (onlink_members_guarded > 0) * 0 + 5, "state", "cut off", "", "")
            or on (job, instance) label_replace(
              topk by (job, instance) (1, onlink_problems{
                code!~"no_tunnel|indirect_only|no_keys|not_encrypted|lossy|black_hole|peer_silent|no_subnet|claim",
                code!="address_in_use"}) * 0 + 4,
              "state", "error: $1", "code", "(.*)")
            or on (job, instance) label_replace(
              instance:onlink_name * 3.5 and on (job, node) job:onlink_services_down, "state", "service down", "", "")
            or on (job, instance) label_replace(instance:onlink_paths_broken * 0 + 3, "state", "paths broken", "", "")
            or on (job, instance) label_replace(
              (instance:onlink_routes_missing > 0) * 0 + 2.5, "state", "routes missing", "", "")
            or on (job, instance) label_replace(2 - 1 / (instance:onlink_paths_bad > 0), "state", "some paths bad", "", "")
            or on (job, instance) label_replace(
              topk by (job, instance) (1, onlink_problems unless (
                onlink_problems{code="no_subnet"} and on (job) instance:onlink_without_subnet)) * 0 + 2,
              "state", "error: $1", "code", "(.*)")
            or on (job, instance) label_replace((onlink_probe_up == 0) + 0.75, "state", "not probing", "", "")
            or on (job, instance) label_replace(
              instance:onlink_setting_differs * 0.5, "state", "settings differ", "", "")
            or on (job, instance) label_replace(up{job=~"onlink.*"} * 0, "state", "ok", "", ""))
          unless on (job, instance) (instance:onlink_stale unless on (job, instance) instance:onlink_down)
      # For the matrix: the six worst hosts, with their name as the labels node and peer. Among equal hosts, those that
      # the worst one names come first, because a host in a large mesh names only ten. The start time breaks the ties.
      - record: instance:onlink_worst
        expr: |-
          topk by (job) (6, label_replace(
            instance:onlink_name
            * on (job, instance) group_left () max by (job, instance) (round(100 * instance:onlink_state))
            + on (job, node) group_left () (
              0.5 * group by (job, node) (
                label_replace(onlink_peer_verdict{verdict!~"ok|black_hole|not_probed"}, "node", "$1", "peer", "(.*)"))
              or 0 * group by (job, node) (instance:onlink_name))
            + on (job, instance) group_left () (
              max by (job, instance) (instance:onlink_start:timestamp % 1000 / 2000 or 0 * instance:onlink_name)),
            "peer", "$1", "node", "(.*)"))
      # For the matrix: all pairs of these hosts. PromQL has no cross product, so each line adds one column.
      - record: instance:onlink_worst_pairs
        expr: |-
          1000 * floor(instance:onlink_worst)
            + on (job) group_left (peer) floor(bottomk by (job) (1, topk by (job) (1, instance:onlink_worst)))
          or 1000 * floor(instance:onlink_worst)
            + on (job) group_left (peer) floor(bottomk by (job) (1, topk by (job) (2, instance:onlink_worst)))
          or 1000 * floor(instance:onlink_worst)
            + on (job) group_left (peer) floor(bottomk by (job) (1, topk by (job) (3, instance:onlink_worst)))
          or 1000 * floor(instance:onlink_worst)
            + on (job) group_left (peer) floor(bottomk by (job) (1, topk by (job) (4, instance:onlink_worst)))
          or 1000 * floor(instance:onlink_worst)
            + on (job) group_left (peer) floor(bottomk by (job) (1, topk by (job) (5, instance:onlink_worst)))
          or 1000 * floor(instance:onlink_worst)
            + on (job) group_left (peer) floor(bottomk by (job) (1, topk by (job) (6, instance:onlink_worst)))
      # For the matrix: the state of each of these paths as the label verdict. A worse pair has a higher value.
      # A host in a large mesh has series only for its faults. Its other paths have none, if it has named all faults.
      - record: instance:onlink_worst_paths
        expr: |-
          label_replace(instance:onlink_worst_pairs and instance:onlink_worst, "verdict", "self", "", "")
          or on (job, instance, peer) label_replace(
            instance:onlink_worst_pairs and on (job, instance) instance:onlink_down
            or instance:onlink_worst_pairs and on (job, peer) (
              instance:onlink_worst and on (job, instance) instance:onlink_down),
            "verdict", "down", "", "")
          or on (job, instance, peer) (
            instance:onlink_worst_pairs * on (job, instance, peer) group_left (verdict) onlink_peer_verdict)
          or on (job, instance, peer) label_replace(
            instance:onlink_worst_pairs and on (job, instance) onlink_peer_series_limited == 0
            unless on (job, instance, peer) onlink_peer_route_installed
            or instance:onlink_worst_pairs and on (job, peer) (
              instance:onlink_worst and on (job, instance) instance:onlink_alone),
            "verdict", "route_missing", "", "")
          or on (job, instance, peer) label_replace(
            instance:onlink_worst_pairs and on (job, instance) (
              instance:onlink_paths_bad == 0
              or instance:onlink_paths_bad <= count by (job, instance) (onlink_peer_verdict)),
            "verdict", "no_fault", "", "")
      - alert: OnlinkAgentDown
        # This alert inhibits OnlinkServiceDown, and a service returns a little later than its host. So the alert waits
        # up to three minutes for that service. Otherwise the host's return would cause a notification.
        expr: |-
          up{job=~"onlink.*"} == 0 unless on (job, instance) instance:onlink_stale
          or on (job, instance) instance:onlink_down
          or on (job, instance) (
            max without (alertname, alertstate, severity) (ALERTS{alertname="OnlinkAgentDown", alertstate="firing"})
            and on (job, instance) ALERTS{alertname="OnlinkServiceDown", alertstate="firing"}
            and on (job, instance) (up == 1 and min_over_time(up{job=~"onlink.*"}[3m]) == 0))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The Onlink agent on a host does not answer.'
          description: >-
            {{ $labels.instance }} has not answered for 5 minutes. If the host is down, its subnet is unreachable. If
            only its agent is, traffic goes on, but not to new hosts. To retire a running host, run "onlink reset"
            there.{{ if not (match ":" $labels.instance) }} If it is gone for good, run
            "onlink forget {{ $labels.instance }}" on a member.{{ end }} First: onlink status
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentDown.md
      - alert: OnlinkAgentsAbsent
        # No target at all, or none of a mesh that had targets an hour ago.
        expr: |-
          absent(up{job=~"onlink.*"} unless on (job, instance) instance:onlink_stale)
          or on () (
            group by (job) (present_over_time(up{job=~"onlink.*"}[1h]))
            unless on (job) (up{job=~"onlink.*"} unless on (job, instance) instance:onlink_stale))
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: 'Prometheus monitors no agent of a mesh.'
          description: 'Prometheus has no target in {{ with $labels.job }}job {{ . }}{{ else }}any job named onlink...{{ end }}, so no other alert for this mesh can fire. First: check the scrape configuration.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentsAbsent.md
      - alert: OnlinkAgentRestarts
        expr: changes(process_start_time_seconds{job=~"onlink.*"}[30m]) > 3
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'An Onlink agent keeps restarting.'
          description: '{{ $labels.instance }} started {{ $value | printf "%.0f" }} times within 30 minutes. Traffic continues. First: journalctl -u onlink -n 50'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentRestarts.md
      - alert: OnlinkVersionSkew
        expr: |-
          count by (job) (
            count by (job, version) (onlink_build_info unless on (job, instance) instance:onlink_stale)) > 1
        for: 1h
        labels:
          severity: info
        annotations:
          summary: 'The hosts of a mesh run different Onlink versions.'
          description: 'Job {{ $labels.job }} has run {{ $value }} versions for an hour. Traffic continues; an upgrade is probably unfinished.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkVersionSkew.md
      - alert: OnlinkLoopLag
        expr: onlink_loop_lag_seconds > 1 unless on (job, instance) instance:onlink_stale
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'An Onlink agent gets too little CPU time.'
          description: 'The {{ $labels.loop }} loop of {{ $labels.instance }} runs {{ $value | humanizeDuration }} late. At 3 s its peers may consider it dead. First: top'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkLoopLag.md
      - alert: OnlinkMembersInconsistent
        expr: |-
          instance:onlink_members_missing:max5m > 0
          unless on (job, instance) max_over_time(onlink_members{state="alive"}[5m]) == 0
          unless on (job, instance) max_over_time(onlink_members_guarded[5m]) > 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: 'A host does not see all hosts of the mesh.'
          description: '{{ $labels.instance }} does not see {{ $value }} of the agents in job {{ $labels.job }} and has no routes to them. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkMembersInconsistent.md
      - alert: OnlinkViewsDiverged
        expr: |-
          job:onlink_membership_views:count > 1
          unless on (job) instance:onlink_members_missing:max5m > 0
          unless on (job) max_over_time(onlink_members_guarded[5m]) > 0
          unless on (job) instance:onlink_alone
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Hosts disagree about who belongs to the mesh.'
          description: 'Job {{ $labels.job }} has {{ $value }} different views of hosts and subnets, although all hosts see each other. Some subnets may be unreachable from some hosts. First: compare onlink status on two hosts.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkViewsDiverged.md
      - alert: OnlinkAgentAlone
        expr: |-
          max_over_time(onlink_members{state="alive"}[2m]) == 0
          and on (job) count by (job) (
            onlink_members{state="alive"}
            unless on (job, instance) (instance:onlink_stranger or instance:onlink_stale)) > 1
          unless on (job, instance) instance:onlink_stranger
          unless on (job, instance) max_over_time(onlink_members_guarded[2m]) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A host sees no other host of the mesh.'
          description: '{{ $labels.instance }} has no peers, so it reaches no other subnet. Check its seeds, its key, and UDP and TCP port 5114. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentAlone.md
      - alert: OnlinkCutOff
        expr: onlink_members_guarded > 0 unless on (job, instance) instance:onlink_stale
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'A host may be isolated and keeps its old routes.'
          description: '{{ $labels.instance }} hears no other host. It keeps the routes to {{ $value }} silent peers until one answers. First: check the network of this host.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkCutOff.md
      - alert: OnlinkMemberFlapping
        # After an outage many hosts return, each once: the counter changes at one or two scrapes. A flapping host changes
        # it at many scrapes. A restart of the agent changes it too, but does not count.
        expr: |-
          increase(onlink_member_events_total{event="flap"}[15m]) > 3
          and changes(onlink_member_events_total{event="flap"}[15m]) - resets(onlink_member_events_total{event="flap"}[15m]) > 3
          unless on (job, instance) min_over_time(up{job=~"onlink.*"}[20m]) == 0
          unless on (job, instance) max_over_time(onlink_members_guarded[20m]) > 0
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'Hosts keep disappearing and returning.'
          description: '{{ $labels.instance }} saw {{ $value | printf "%.0f" }} hosts return shortly after it had lost them, within 15 minutes. Traffic to them is interrupted each time. First: onlink history'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkMemberFlapping.md
      - alert: OnlinkRoutesMissing
        expr: instance:onlink_routes_missing > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Routes to other hosts are missing.'
          description: '{{ $labels.instance }} lacks {{ $value }} routes, so it does not reach these subnets. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkRoutesMissing.md
      - alert: OnlinkRouteConflict
        expr: |-
          sum by (job, instance, reason) (onlink_route_conflicts) > 0
          unless on (job, instance) instance:onlink_stale
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Another program''s route replaces a mesh route.'
          description: '{{ $value }} routes of {{ $labels.instance }} are left out because another program''s route is in their place ({{ $labels.reason }}). Traffic follows that route. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkRouteConflict.md
      - alert: OnlinkRouteDrift
        expr: instance:onlink_route_drift_repairs:increase15m > 3
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'Another program keeps changing mesh routes.'
          description: '{{ $labels.instance }} restored {{ $value | printf "%.0f" }} routes or settings within 15 minutes. Packets are lost each time. First: onlink history'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkRouteDrift.md
      - alert: OnlinkReconcileErrors
        expr: sum by (job, instance) (rate(onlink_reconciles_total{result="error"}[5m])) / sum by (job, instance) (rate(onlink_reconciles_total[5m])) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The kernel rejects route changes.'
          description: '{{ $value | humanizePercentage }} of the route updates on {{ $labels.instance }} fail. Routes may be missing or outdated. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkReconcileErrors.md
      - alert: OnlinkReconcileStalled
        # With the default of resync, the status reports a hanging loop at the same age.
        expr: onlink_reconcile_last_success_age_seconds > 210 unless on (job, instance) instance:onlink_stale
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'A host has stopped updating its routes.'
          description: >-
            {{ $labels.instance }} has not updated its routes for {{ $value | humanizeDuration }}; it should do so every
            30 s. Existing routes stay. First: onlink status
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkReconcileStalled.md
      - alert: OnlinkNetlinkOverruns
        expr: increase(onlink_netlink_overruns_total[15m]) > 5
        for: 0m
        labels:
          severity: info
        annotations:
          summary: 'The kernel drops notifications for an Onlink agent.'
          description: '{{ $labels.instance }} lost notifications {{ $value | printf "%.0f" }} times within 15 minutes. Routes stay correct, but each time costs CPU. First: timeout 10 ip monitor route link'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkNetlinkOverruns.md
      - alert: OnlinkConvergenceSlow
        # A single slow change does not fire, although it stays in the window for half an hour.
        expr: job:onlink_convergence_duration_seconds:p99_30m > 5 and on (job) job:onlink_convergence_late:increase30m > 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'Route changes take too long.'
          description: 'In job {{ $labels.job }}, 1 % of the changes take longer than {{ $value | humanizeDuration }} to reach the kernel. New hosts are reachable late. First: look for overloaded hosts.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkConvergenceSlow.md
      - alert: OnlinkTunnelDown
        expr: onlink_tunnel_up == 0 unless on (job, instance) instance:onlink_stale
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'The tunnel of a host is down.'
          description: 'The IPIP tunnel on {{ $labels.instance }} is missing or down, so this host reaches no other subnet. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkTunnelDown.md
      - alert: OnlinkTunnelCarrierErrors
        # Each host that joins or dies causes a short burst. A missing route changes the counter at nearly every scrape.
        expr: |-
          rate(onlink_tunnel_transmit_carrier_errors_total[5m]) > 0
          and changes(onlink_tunnel_transmit_carrier_errors_total[5m]) > on (job, instance) 0.7 * count_over_time(up{job=~"onlink.*"}[5m])
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A host has no network route to a peer.'
          description: '{{ $labels.instance }} drops {{ $value | printf "%.2f" }} packets per second because it cannot reach a peer''s node IP. First: ip route get NODE_IP'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkTunnelCarrierErrors.md
      - alert: OnlinkTunnelLoop
        expr: rate(onlink_tunnel_transmit_loops_total[2m]) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'A host routes tunnel packets back into the tunnel.'
          description: '{{ $labels.instance }} drops {{ $value | printf "%.2f" }} packets per second because the route to a peer''s node IP leads into the tunnel. That peer is unreachable. First: ip route show dev tunl0'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkTunnelLoop.md
      - alert: OnlinkPathProtocol4Dropped
        expr: max without (kind) (instance:onlink_pair_faults:cause{kind="blocked"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Tunnel packets to a peer are blocked.'
          description: 'Between {{ $labels.instance }} and {{ with $labels.peer }}{{ . }}{{ else }}{{ $value }} peers{{ end }} no tunnel packet arrives, although both agents run. All traffic between them is lost. A firewall blocks the tunnel, the hosts cannot reach each other, or they lack IPsec keys. First: onlink paths'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathProtocol4Dropped.md
      - alert: OnlinkPathRelayed
        expr: max without (kind) (instance:onlink_pair_faults:cause{kind="relayed"})
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'A peer is reached only through a relay.'
          description: 'No carrier passes between {{ $labels.instance }} and {{ with $labels.peer }}{{ . }}{{ else }}{{ $value }} peers{{ end }}. Traffic goes through a third host, which hides the fault. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathRelayed.md
      - alert: OnlinkPathBlackHole
        expr: max without (kind) (instance:onlink_pair_faults:cause{kind="black_hole"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Large packets to a peer are lost.'
          description: 'The path from {{ $labels.instance }} to {{ with $labels.peer }}{{ . }}{{ else }}{{ $value }} peers{{ end }} carries smaller packets than its routes allow. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathBlackHole.md
      - alert: OnlinkPathLossy
        expr: max without (kind) (instance:onlink_pair_faults:cause{kind="lossy"})
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A path loses many packets.'
          description: 'Between {{ $labels.instance }} and {{ with $labels.peer }}{{ . }}{{ else }}{{ $value }} peers{{ end }} more than a fifth of the probes are lost. Connections are slow. First: onlink paths'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathLossy.md
      - alert: OnlinkPathOneWay
        expr: max without (kind) (instance:onlink_pair_faults:cause{kind="one_way"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Tunnel packets pass in one direction only.'
          description: 'Between {{ $labels.instance }} and {{ with $labels.peer }}{{ . }}{{ else }}{{ $value }} peers{{ end }} packets pass in one direction only, so no connection works. First: onlink paths'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathOneWay.md
      - alert: OnlinkNotEncrypted
        expr: max without (kind) (instance:onlink_pair_faults:cause{kind="plain"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A pair of hosts should encrypt but does not.'
          description: 'Traffic between {{ $labels.instance }} and {{ with $labels.peer }}{{ . }}{{ else }}{{ $value }} peers{{ end }} is readable, or stopped if encryption is required. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkNotEncrypted.md
      - alert: OnlinkPathGuardDrops
        expr: max without (kind) (instance:onlink_pair_faults:cause{kind="guard_drops"})
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A packet guard drops a peer''s packets.'
          description: 'Between {{ $labels.instance }} and {{ with $labels.peer }}{{ . }}{{ else }}{{ $value }} peers{{ end }} the packet guard drops traffic, probably because it comes from an address other than the node IP. First: onlink paths'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathGuardDrops.md
      - alert: OnlinkProbesDown
        expr: onlink_probe_up == 0 unless on (job, instance) instance:onlink_stale
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'A host cannot test its tunnel paths.'
          description: '{{ $labels.instance }} has had no probe socket on its tunnel for 15 minutes. Its broken paths are not noticed, and get no fallback. First: journalctl -u onlink -n 50'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkProbesDown.md
      - alert: OnlinkSubnetContested
        expr: |-
          max by (job) (sum by (job, instance) (onlink_claims_rejected{reason=~"contested|own_subnet"})
            unless on (job, instance) instance:onlink_stale) > 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Two hosts claim the same subnet.'
          description: 'In job {{ $labels.job }}, {{ $value }} subnets are claimed twice. The host with the newer claim is unreachable there. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkSubnetContested.md
      - alert: OnlinkClaimRejected
        expr: |-
          max by (job, reason) (
            onlink_claims_rejected{reason!~"contested|own_subnet"} unless on (job, instance) instance:onlink_stale) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The subnets of a host are rejected.'
          description: 'In job {{ $labels.job }}, {{ $value }} claims are rejected ({{ $labels.reason }}). These subnets are unreachable. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkClaimRejected.md
      - alert: OnlinkGossipRejected
        expr: sum by (job, instance) (rate(onlink_gossip_rejected_total{reason=~"mac|size|type|content"}[5m])) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Strangers send packets to the gossip port.'
          description: '{{ $labels.instance }} rejects {{ $value | printf "%.2f" }} packets per second that no member can have sent. Traffic continues. First: tcpdump -nni any port 5114'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkGossipRejected.md
      - alert: OnlinkKeyLeftBehind
        # The host with the wrong key hears no peer, and would name all healthy hosts.
        expr: |-
          sum by (job, address) (
            increase(onlink_gossip_unknown_key_total[5m])
            unless on (job, instance) (min_over_time(onlink_members{state="alive"}[5m]) == 0 and on (job) onlink_members{state="alive"} > 0)
          ) > 0
          or group by (job, address) (
            onlink_gossip_retired_key unless timestamp(onlink_gossip_retired_key)
              <= on (job, instance) group_left () instance:onlink_stale:timestamp)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'A host uses a mesh key that others do not have.'
          description: '{{ $labels.address }} in job {{ $labels.job }} encrypts gossip with an unknown or retired key, so it cannot be a member. If it is new, its image is outdated. First: onlink status on that host.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkKeyLeftBehind.md
      - alert: OnlinkKeyFileBad
        expr: onlink_gossip_key_file_bad == 1 unless on (job, instance) instance:onlink_stale
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: 'The key file of a host is invalid.'
          description: '{{ $labels.instance }} cannot use its key file: it is missing, malformed or readable by others. The previous keys stay in effect, but the agent would not start again. First: ls -l /etc/onlink/key'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkKeyFileBad.md
      - alert: OnlinkUnsealed
        expr: onlink_gossip_sealed == 0 unless on (job, instance) instance:onlink_stale
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Gossip of a host is not encrypted.'
          description: '{{ $labels.instance }} runs with insecure set. Anyone who reaches its gossip port can change its routes. First: onlink config'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkUnsealed.md
      - alert: OnlinkHostObstacle
        # An obstacle that breaks a path raises a critical alert, which is enough.
        expr: |-
          onlink_host_obstacles > 0 unless on (job, instance) instance:onlink_stale
          unless (onlink_host_obstacles{kind=~"firewall_input|firewall_forward|rp_filter|source|shadowed"}
            and on (job, instance) (instance:onlink_pair_faults:cause{kind=~"blocked|one_way|guard_drops"} or instance:onlink_alone))
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'A host''s own settings block mesh traffic.'
          description: 'On {{ $labels.instance }}, {{ $value }} settings or rules block mesh traffic or may do so ({{ $labels.kind }}). First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkHostObstacle.md
      - alert: OnlinkGuardMissing
        expr: max by (job, instance) (onlink_guard_active) == 0 unless on (job, instance) instance:onlink_stale
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The packet guard of a host is not active.'
          description: '{{ $labels.instance }} accepts tunnel packets from anyone who can reach it. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkGuardMissing.md
      - alert: OnlinkAccessMissing
        expr: onlink_access_active == 0 unless on (job, instance) instance:onlink_stale
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'The access rules of a host are not in place.'
          description: '{{ $labels.instance }} cannot write its access rules, so all its ports may be open to the mesh. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkAccessMissing.md
      - alert: OnlinkGuardDrops
        expr: sum by (job, instance, reason) (rate(onlink_guard_dropped_packets_total[5m])) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Strangers send tunnel packets to a host.'
          description: 'The packet guard of {{ $labels.instance }} drops {{ $value | printf "%.2f" }} packets per second ({{ $labels.reason }}). Traffic of the mesh continues. First: onlink paths'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkGuardDrops.md
      - alert: OnlinkGuardDrift
        expr: increase(onlink_guard_repairs_total[15m]) > 2
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: 'Another program keeps removing the packet guard.'
          description: '{{ $labels.instance }} restored its packet guard {{ $value | printf "%.0f" }} times within 15 minutes. In between it accepts tunnel packets from anyone. First: nft monitor'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkGuardDrift.md
      - alert: OnlinkNoSubnet
        expr: instance:onlink_without_subnet
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A new host gets no subnet.'
          description: '{{ $labels.instance }} has joined, but finds no free subnet, so it has no traffic with the mesh. First: onlink status on that host.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkNoSubnet.md
      - alert: OnlinkSubnetsLow
        # This warning and the next one do not begin after the critical alert of an empty pool, but they go on beside it.
        expr: |-
          min by (job, range) (
            onlink_pool_free{kind="subnets"} <= round(0.1 * (onlink_pool_size > 1))
            unless on (job, instance) instance:onlink_stale)
          unless on (job) (instance:onlink_without_subnet unless on (job) ALERTS{alertname="OnlinkSubnetsLow", alertstate="firing"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The mesh is running out of subnets.'
          description: '{{ $labels.range }} has room for {{ $value }} more hosts. Further ones will get no subnet. First: onlink members'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkSubnetsLow.md
      - alert: OnlinkSeedsGone
        # Old hosts may keep old seeds. One host with a live seed shows that the settings for new hosts are updated.
        expr: |-
          max by (job) (
            onlink_seeds_alive unless on (job, instance) (instance:onlink_stranger or instance:onlink_stale)) == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'No seed leads to a live member.'
          description: 'A new host with the settings of job {{ $labels.job }} cannot join. The present hosts are not affected. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkSeedsGone.md
      - alert: OnlinkAddressesLow
        expr: |-
          min by (job, instance, range) (onlink_pool_free{kind="addresses"} <= round(0.1 * (onlink_pool_size > 1)))
          unless on (job, instance) instance:onlink_stale
          unless on (job, instance) (
            onlink_pool_free{kind="addresses"} == 0 and on (job, instance) onlink_problems{code="workload"}
            unless on (job, instance) ALERTS{alertname="OnlinkAddressesLow", alertstate="firing"})
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'A host is running out of addresses for containers.'
          description: '{{ $labels.instance }} has {{ $value }} free addresses in {{ $labels.range }}. Further containers will not start. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkAddressesLow.md
      - alert: OnlinkServiceDown
        expr: |-
          max without (node) (label_replace(job:onlink_services_down, "instance", "$1", "node", "(.*)"))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'A service has lost its last instance.'
          description: '{{ $labels.name }}.onlink leads nowhere. Its last instance was on {{ $labels.instance }}. First: onlink services on that host.'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkServiceDown.md
      - alert: OnlinkSettingDiffers
        expr: instance:onlink_setting_differs
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: 'A host differs from the others in a shared setting.'
          description: >-
            {{ $labels.instance }} has had another value of {{ $labels.setting }} than other hosts for half an hour.
            First: onlink members
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkSettingDiffers.md
      - alert: OnlinkHostError
        # This rule covers every error that no other alert reports, so it must stay the last one. A pending alert counts too.
        expr: |-
          onlink_problems > 0
          unless timestamp(onlink_problems) <= on (job, instance) group_left () instance:onlink_stale:timestamp
          unless on (job, instance) instance:onlink_stranger
          unless (
            onlink_problems{code=~"peer_silent|isolated|no_seed"} and on (job) (
              instance:onlink_alone or ALERTS{alertname=~"Onlink(AgentDown|AgentAlone|CutOff|MembersInconsistent|KeyLeftBehind)"}))
          unless (onlink_problems{code="no_subnet"} and on (job) instance:onlink_without_subnet)
          unless (
            onlink_problems{code=~"claim|own_claim|name_in_use"} and on (job) ALERTS{alertname=~"Onlink(SubnetContested|ClaimRejected)"})
          unless (
            onlink_problems{code=~"no_tunnel|indirect_only|no_keys|not_encrypted|guard_drops|lossy|black_hole"}
            and on (job, instance) instance:onlink_pair_faults:count)
          unless (
            onlink_problems{code=~"starting|wrong_key"} and on (job, instance) ALERTS{alertname=~"Onlink(AgentAlone|CutOff)"})
          unless (
            onlink_problems{code=~"loop_hangs|kernel|route_conflict|key_file|access|no_probes"}
            and on (job, instance) ALERTS{alertname=~"Onlink(Reconcile.*|TunnelDown|RoutesMissing|RouteConflict|KeyFileBad|AccessMissing|GuardMissing|ProbesDown)"})
          unless on (job, instance, code) label_replace(onlink_host_obstacles > 0, "code", "$1", "kind", "(.*)")
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The status of a host shows an error.'
          description: '{{ $labels.instance }} has had the error {{ $labels.code }} for 5 minutes. First: onlink status'
          runbook_url: https://onlink.example/grafana/runbooks/OnlinkHostError.md
