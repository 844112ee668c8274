# Each alert fires alone, and stays silent in a similar harmless case. Run: promtool test rules onlink.test.yml
rule_files: [onlink.rules.yml]
evaluation_interval: 1m
tests:
  - name: nothing fires in a mesh at rest
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x200' }
      - { series: 'up{job="onlink", instance="c"}', values: '1x200' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '2x200' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '2x200' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '2x200' }
      - { series: 'onlink_members{job="onlink", instance="a", state="held"}', values: '0x200' }
      - { series: 'onlink_members{job="onlink", instance="b", state="held"}', values: '0x200' }
      - { series: 'onlink_members{job="onlink", instance="c", state="held"}', values: '0x200' }
      - { series: 'onlink_members_guarded{job="onlink", instance="a"}', values: '0x200' }
      - { series: 'onlink_members_guarded{job="onlink", instance="b"}', values: '0x200' }
      - { series: 'onlink_members_guarded{job="onlink", instance="c"}', values: '0x200' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="1f"}', values: '1x200' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="1f"}', values: '1x200' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="c", hash="1f"}', values: '1x200' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.8.0"}', values: '1x200' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="0.8.0"}', values: '1x200' }
      - { series: 'onlink_build_info{job="onlink", instance="c", version="0.8.0"}', values: '1x200' }
      - { series: 'onlink_routes_desired{job="onlink", instance="a"}', values: '2x200' }
      - { series: 'onlink_routes_desired{job="onlink", instance="b"}', values: '2x200' }
      - { series: 'onlink_routes_desired{job="onlink", instance="c"}', values: '2x200' }
      - { series: 'onlink_routes_installed{job="onlink", instance="a"}', values: '2x200' }
      - { series: 'onlink_routes_installed{job="onlink", instance="b"}', values: '2x200' }
      - { series: 'onlink_routes_installed{job="onlink", instance="c"}', values: '2x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '0x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="b", reason="foreign_proto"}', values: '0x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="c", reason="foreign_proto"}', values: '0x200' }
      - { series: 'onlink_route_drift_repairs_total{job="onlink", instance="a", kind="missing"}', values: '5x200' }
      - { series: 'onlink_route_drift_repairs_total{job="onlink", instance="b", kind="missing"}', values: '5x200' }
      - { series: 'onlink_route_drift_repairs_total{job="onlink", instance="c", kind="missing"}', values: '5x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="ok"}', values: '1+1x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="b", result="ok"}', values: '1+1x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="c", result="ok"}', values: '1+1x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="error"}', values: '0x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="b", result="error"}', values: '0x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="c", result="error"}', values: '0x200' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="a"}', values: '25x200' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="b"}', values: '25x200' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="c"}', values: '25x200' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="ok"}', values: '2x200' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="protocol_4_dropped"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="one_way"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="guard_drops"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="black_hole"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="ok"}', values: '2x200' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="protocol_4_dropped"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="one_way"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="guard_drops"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="black_hole"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="ok"}', values: '2x200' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="protocol_4_dropped"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="one_way"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="guard_drops"}', values: '0x200' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="black_hole"}', values: '0x200' }
      - { series: 'onlink_tunnel_up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_tunnel_up{job="onlink", instance="b"}', values: '1x200' }
      - { series: 'onlink_tunnel_up{job="onlink", instance="c"}', values: '1x200' }
      - { series: 'onlink_tunnel_transmit_carrier_errors_total{job="onlink", instance="a"}', values: '7x200' }
      - { series: 'onlink_tunnel_transmit_carrier_errors_total{job="onlink", instance="b"}', values: '7x200' }
      - { series: 'onlink_tunnel_transmit_carrier_errors_total{job="onlink", instance="c"}', values: '7x200' }
      - { series: 'onlink_tunnel_transmit_loops_total{job="onlink", instance="a"}', values: '0x200' }
      - { series: 'onlink_tunnel_transmit_loops_total{job="onlink", instance="b"}', values: '0x200' }
      - { series: 'onlink_tunnel_transmit_loops_total{job="onlink", instance="c"}', values: '0x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="a", reason="contested"}', values: '0x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="b", reason="contested"}', values: '0x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="c", reason="contested"}', values: '0x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="a", reason="malformed"}', values: '0x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="b", reason="malformed"}', values: '0x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="c", reason="malformed"}', values: '0x200' }
      - { series: 'onlink_gossip_rejected_total{job="onlink", instance="a", reason="mac"}', values: '3x200' }
      - { series: 'onlink_gossip_rejected_total{job="onlink", instance="b", reason="mac"}', values: '3x200' }
      - { series: 'onlink_gossip_rejected_total{job="onlink", instance="c", reason="mac"}', values: '3x200' }
      - { series: 'onlink_gossip_unknown_key_total{job="onlink", instance="a", address="192.0.2.9"}', values: '2x200' }
      - { series: 'onlink_gossip_unknown_key_total{job="onlink", instance="b", address="192.0.2.9"}', values: '2x200' }
      - { series: 'onlink_gossip_unknown_key_total{job="onlink", instance="c", address="192.0.2.9"}', values: '2x200' }
      - { series: 'onlink_gossip_sealed{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_gossip_sealed{job="onlink", instance="b"}', values: '1x200' }
      - { series: 'onlink_gossip_sealed{job="onlink", instance="c"}', values: '1x200' }
      - { series: 'onlink_gossip_key_file_bad{job="onlink", instance="a"}', values: '0x200' }
      - { series: 'onlink_gossip_key_file_bad{job="onlink", instance="b"}', values: '0x200' }
      - { series: 'onlink_gossip_key_file_bad{job="onlink", instance="c"}', values: '0x200' }
      - { series: 'onlink_gossip_lost_total{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_gossip_lost_total{job="onlink", instance="b"}', values: '1x200' }
      - { series: 'onlink_gossip_lost_total{job="onlink", instance="c"}', values: '1x200' }
      - { series: 'onlink_netlink_overruns_total{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_netlink_overruns_total{job="onlink", instance="b"}', values: '1x200' }
      - { series: 'onlink_netlink_overruns_total{job="onlink", instance="c"}', values: '1x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="a", backend="nftables"}', values: '1x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="b", backend="nftables"}', values: '1x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="c", backend="nftables"}', values: '1x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="a", backend="none"}', values: '0x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="b", backend="none"}', values: '0x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="c", backend="none"}', values: '0x200' }
      - { series: 'onlink_guard_dropped_packets_total{job="onlink", instance="a", reason="stranger"}', values: '4x200' }
      - { series: 'onlink_guard_dropped_packets_total{job="onlink", instance="b", reason="stranger"}', values: '4x200' }
      - { series: 'onlink_guard_dropped_packets_total{job="onlink", instance="c", reason="stranger"}', values: '4x200' }
      - { series: 'onlink_guard_repairs_total{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_guard_repairs_total{job="onlink", instance="b"}', values: '1x200' }
      - { series: 'onlink_guard_repairs_total{job="onlink", instance="c"}', values: '1x200' }
      - { series: 'onlink_loop_lag_seconds{job="onlink", instance="a", loop="reconcile"}', values: '0.001x200' }
      - { series: 'onlink_loop_lag_seconds{job="onlink", instance="b", loop="reconcile"}', values: '0.001x200' }
      - { series: 'onlink_loop_lag_seconds{job="onlink", instance="c", loop="reconcile"}', values: '0.001x200' }
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="flap"}', values: '4x200' }
      - { series: 'onlink_member_events_total{job="onlink", instance="b", event="flap"}', values: '4x200' }
      - { series: 'onlink_member_events_total{job="onlink", instance="c", event="flap"}', values: '4x200' }
      - { series: 'process_start_time_seconds{job="onlink", instance="a"}', values: '100x200' }
      - { series: 'process_start_time_seconds{job="onlink", instance="b"}', values: '100x200' }
      - { series: 'process_start_time_seconds{job="onlink", instance="c"}', values: '100x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="0.5"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="b", kind="join", le="0.5"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="c", kind="join", le="0.5"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="5"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="b", kind="join", le="5"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="c", kind="join", le="5"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="10"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="b", kind="join", le="10"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="c", kind="join", le="10"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="+Inf"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="b", kind="join", le="+Inf"}', values: '1+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="c", kind="join", le="+Inf"}', values: '1+1x200' }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 90m, exp_samples: [] }
  - name: OnlinkAgentDown fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x4 0x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkAgentDown
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'The Onlink agent on a host does not answer.'
              description: >-
                a has not answered for 5 minutes. If the host is down, its subnet is unreachable. If only its agent is,
                traffic goes on, but not to new hosts. To retire a running host, run "onlink reset" there. If it is
                gone for good, run "onlink forget a" on a member. First: onlink status
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentDown.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkAgentDown"})'
        exp_samples: []
  - name: OnlinkAgentDown fires without the advice to forget if the instance is an address
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="192.0.2.1:5115"}', values: '1x4 0x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkAgentDown
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: '192.0.2.1:5115' }
            exp_annotations:
              summary: 'The Onlink agent on a host does not answer.'
              description: >-
                192.0.2.1:5115 has not answered for 5 minutes. If the host is down, its subnet is unreachable. If only
                its agent is, traffic goes on, but not to new hosts. To retire a running host, run "onlink reset"
                there. First: onlink status
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentDown.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkAgentDown"})'
        exp_samples: []
  - name: OnlinkAgentDown fires in a second mesh, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'up{job="onlink-west", instance="w"}', values: '1x4 0x60' }
      - { series: 'up{job="other", instance="o"}', values: '0x60' }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS
        exp_samples:
          - labels: 'ALERTS{alertname="OnlinkAgentDown", alertstate="firing", instance="w", job="onlink-west", severity="critical"}'
            value: 1
  - name: OnlinkAgentDown is silent while an agent restarts
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x4 0x6 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkAgentDown", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkAgentDown", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkAgentDown", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkAgentsAbsent fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="other", instance="a"}', values: '1x10' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkAgentsAbsent
        exp_alerts:
          - exp_labels: { severity: 'critical' }
            exp_annotations:
              summary: 'Prometheus monitors no agent of a mesh.'
              description: 'Prometheus has no target in any job named onlink..., so no other alert for this mesh can fire. First: check the scrape configuration.'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentsAbsent.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkAgentsAbsent"})'
        exp_samples: []
  - name: OnlinkAgentsAbsent fires for a second mesh without targets, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'up{job="onlink-west", instance="w"}', values: '1x20 stale' }
    alert_rule_test:
      - eval_time: 25m
        alertname: OnlinkAgentsAbsent
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink-west' }
            exp_annotations:
              summary: 'Prometheus monitors no agent of a mesh.'
              description: 'Prometheus has no target in job onlink-west, so no other alert for this mesh can fire. First: check the scrape configuration.'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentsAbsent.md
    promql_expr_test:
      - { eval_time: 25m, expr: 'count(ALERTS{alertname!="OnlinkAgentsAbsent"})', exp_samples: [] }
      - { eval_time: 90m, expr: ALERTS, exp_samples: [] }
  - name: OnlinkAgentsAbsent is silent while a target exists but is down
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '0x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkAgentsAbsent", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkAgentsAbsent", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkAgentsAbsent", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 90m, expr: 'ALERTS{alertname="OnlinkAgentsAbsent", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkAgentRestarts fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'process_start_time_seconds{job="onlink", instance="a"}', values: '100x4 200x4 300x4 400x4 500x60' }
    alert_rule_test:
      - eval_time: 15m
        alertname: OnlinkAgentRestarts
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'An Onlink agent keeps restarting.'
              description: 'a started 4 times within 30 minutes. Traffic continues. First: journalctl -u onlink -n 50'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentRestarts.md
    promql_expr_test:
      - eval_time: 15m
        expr: 'count(ALERTS{alertname!="OnlinkAgentRestarts"})'
        exp_samples: []
  - name: OnlinkAgentRestarts fires in a second mesh, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink-west", instance="w"}', values: '1x200' }
      - { series: 'process_start_time_seconds{job="onlink-west", instance="w"}', values: '100x4 200x4 300x4 400x4 500x60' }
    promql_expr_test:
      - eval_time: 15m
        expr: ALERTS
        exp_samples:
          - labels: 'ALERTS{alertname="OnlinkAgentRestarts", alertstate="firing", instance="w", job="onlink-west", severity="warning"}'
            value: 1
  - name: OnlinkAgentRestarts is silent after an upgrade and a restart
    interval: 30s
    input_series:
      - { series: 'process_start_time_seconds{job="onlink", instance="a"}', values: '100x4 200x4 300x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkAgentRestarts", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkAgentRestarts", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkAgentRestarts", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 90m, expr: 'ALERTS{alertname="OnlinkAgentRestarts", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkVersionSkew fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.8.0"}', values: '1x200' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="0.9.0"}', values: '1x200' }
    alert_rule_test:
      - eval_time: 80m
        alertname: OnlinkVersionSkew
        exp_alerts:
          - exp_labels: { severity: 'info', job: 'onlink' }
            exp_annotations:
              summary: 'The hosts of a mesh run different Onlink versions.'
              description: 'Job onlink has run 2 versions for an hour. Traffic continues; an upgrade is probably unfinished.'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkVersionSkew.md
    promql_expr_test:
      - eval_time: 80m
        expr: 'count(ALERTS{alertname!="OnlinkVersionSkew"})'
        exp_samples: []
  - name: OnlinkVersionSkew is silent during an upgrade of half an hour
    interval: 30s
    input_series:
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.8.0"}', values: '1x40' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.9.0"}', values: '_x40 1x200' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="0.9.0"}', values: '1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkVersionSkew", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkVersionSkew", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkVersionSkew", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 90m, expr: 'ALERTS{alertname="OnlinkVersionSkew", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkLoopLag fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_loop_lag_seconds{job="onlink", instance="a", loop="gossip"}', values: '2x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkLoopLag
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a', loop: 'gossip' }
            exp_annotations:
              summary: 'An Onlink agent gets too little CPU time.'
              description: 'The gossip loop of a runs 2s late. At 3 s its peers may consider it dead. First: top'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkLoopLag.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkLoopLag"})'
        exp_samples: []
  - name: OnlinkLoopLag is silent after one delay
    interval: 30s
    input_series:
      - { series: 'onlink_loop_lag_seconds{job="onlink", instance="a", loop="gossip"}', values: '0.01x4 3x2 0.01x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkLoopLag", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkLoopLag", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkLoopLag", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkMembersInconsistent fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="b"}', values: '1x200' }
      - { series: 'up{job="onlink", instance="c"}', values: '1x200' }
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '2x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '2x60' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkMembersInconsistent
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'c', state: 'alive' }
            exp_annotations:
              summary: 'A host does not see all hosts of the mesh.'
              description: 'c does not see 1 of the agents in job onlink and has no routes to them. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkMembersInconsistent.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkMembersInconsistent"})'
        exp_samples: []
  - name: OnlinkMembersInconsistent is silent when an agent has left
    interval: 30s
    input_series:
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '2x20 1x200' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '2x20 1x200' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '2x20' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkMembersInconsistent", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkMembersInconsistent", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkMembersInconsistent", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkMembersInconsistent is silent while hosts are replaced all the time
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '2x20' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x20' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '2x20' }
      - { series: 'up{job="onlink", instance="c"}', values: '1x3 stale' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '2x3 stale' }
      - { series: 'up{job="onlink", instance="d"}', values: '_x4 1x3 stale' }
      - { series: 'onlink_members{job="onlink", instance="d", state="alive"}', values: '_x4 2x3 stale' }
      - { series: 'up{job="onlink", instance="e"}', values: '_x8 1x3 stale' }
      - { series: 'onlink_members{job="onlink", instance="e", state="alive"}', values: '_x8 2x3 stale' }
      - { series: 'up{job="onlink", instance="f"}', values: '_x12 1x3 stale' }
      - { series: 'onlink_members{job="onlink", instance="f", state="alive"}', values: '_x12 2x3 stale' }
      - { series: 'up{job="onlink", instance="g"}', values: '_x16 1x4' }
      - { series: 'onlink_members{job="onlink", instance="g", state="alive"}', values: '_x16 2x4' }
    promql_expr_test:
      - { eval_time: 19m, expr: 'ALERTS', exp_samples: [] }
  - name: OnlinkViewsDiverged fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="1f"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="2e"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkViewsDiverged
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink' }
            exp_annotations:
              summary: 'Hosts disagree about who belongs to the mesh.'
              description: 'Job onlink has 2 different views of hosts and subnets, although all hosts see each other. Some subnets may be unreachable from some hosts. First: compare onlink status on two hosts.'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkViewsDiverged.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkViewsDiverged"})'
        exp_samples: []
  - name: OnlinkViewsDiverged is silent while changes spread
    interval: 30s
    input_series:
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '1x200' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x200' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="1f"}', values: '1x200' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="1f"}', values: '1x4 _x4 1x200' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="2e"}', values: '_x4 1x2 _x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkViewsDiverged", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkViewsDiverged", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkViewsDiverged", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkAgentAlone fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '0x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 8m
        alertname: OnlinkAgentAlone
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a', state: 'alive' }
            exp_annotations:
              summary: 'A host sees no other host of the mesh.'
              description: 'a has no peers, so it reaches no other subnet. Check its seeds, its key, and UDP and TCP port 5114. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkAgentAlone.md
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname!="OnlinkAgentAlone"})'
        exp_samples: []
  - name: OnlinkAgentAlone is silent while an agent starts
    interval: 30s
    input_series:
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '0x4 2x200' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '2x200' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '2x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkAgentAlone", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkAgentAlone", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkAgentAlone", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkCutOff fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_members_guarded{job="onlink", instance="a"}', values: '0x4 3x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkCutOff
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'A host may be isolated and keeps its old routes.'
              description: 'a hears no other host. It keeps the routes to 3 silent peers until one answers. First: check the network of this host.'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkCutOff.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkCutOff"})'
        exp_samples: []
  - name: OnlinkCutOff is silent after half a minute
    interval: 30s
    input_series:
      - { series: 'onlink_members_guarded{job="onlink", instance="a"}', values: '0x4 3x1 0x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkCutOff", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkCutOff", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkCutOff", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkMemberFlapping fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="flap"}', values: '0+1x60' }
    alert_rule_test:
      - eval_time: 6m
        alertname: OnlinkMemberFlapping
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a', event: 'flap' }
            exp_annotations:
              summary: 'Hosts keep disappearing and returning.'
              description: 'a saw 12 hosts return shortly after it had lost them, within 15 minutes. Traffic to them is interrupted each time. First: onlink history'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkMemberFlapping.md
    promql_expr_test:
      - eval_time: 6m
        expr: 'count(ALERTS{alertname!="OnlinkMemberFlapping"})'
        exp_samples: []
  - name: OnlinkMemberFlapping is silent on a host that was isolated and is back
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x10 0x4 1x200' }
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="flap"}', values: '0x10 _x4 0x2 99x200' }
    promql_expr_test:
      - { eval_time: 8m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 10m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 24m, expr: ALERTS, exp_samples: [] }
  - name: OnlinkMemberFlapping is silent when six hosts return once each
    interval: 15s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x400' }
      - { series: 'onlink_members_guarded{job="onlink", instance="a"}', values: '0x400' }
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="flap"}', values: '0x20 6x400' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x400' }
      - { series: 'onlink_members_guarded{job="onlink", instance="b"}', values: '0x400' }
      - { series: 'onlink_member_events_total{job="onlink", instance="b", event="flap"}', values: '0x20 4 6x400' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'increase(onlink_member_events_total{event="flap"}[15m]) > bool 3'
        exp_samples:
          - { labels: '{job="onlink", instance="a", event="flap"}', value: 1 }
          - { labels: '{job="onlink", instance="b", event="flap"}', value: 1 }
      - { eval_time: 5m30s, expr: ALERTS, exp_samples: [] }
      - { eval_time: 6m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 12m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 20m, expr: ALERTS, exp_samples: [] }
  - name: OnlinkMemberFlapping takes no restart of the agent for a fourth return
    interval: 14s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x100' }
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="flap"}', values: '0x40 1x5 2x5 3x5 0x40' }
    promql_expr_test:
      - { eval_time: 16m10s, expr: 'ALERTS{alertname="OnlinkMemberFlapping"}', exp_samples: [] }
  - name: OnlinkMemberFlapping fires for one host that returns every three minutes, scraped once a minute
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_members_guarded{job="onlink", instance="a"}', values: '0x60' }
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="flap"}', values: '0x5 1x2 2x2 3x2 4x2 5x2 6x30' }
    promql_expr_test:
      - { eval_time: 14m, expr: ALERTS, exp_samples: [] }
      - eval_time: 16m
        expr: ALERTS
        exp_samples:
          - { labels: 'ALERTS{alertname="OnlinkMemberFlapping", alertstate="firing", severity="warning", job="onlink", instance="a", event="flap"}', value: 1 }
      - { eval_time: 40m, expr: ALERTS, exp_samples: [] }
  - name: OnlinkMemberFlapping is silent when one host returns once
    interval: 30s
    input_series:
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="flap"}', values: '0x4 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkMemberFlapping", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkMemberFlapping", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkMemberFlapping", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkRoutesMissing fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_routes_desired{job="onlink", instance="a"}', values: '3x60' }
      - { series: 'onlink_routes_installed{job="onlink", instance="a"}', values: '2x60' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '0x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkRoutesMissing
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'Routes to other hosts are missing.'
              description: 'a lacks 1 routes, so it does not reach these subnets. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkRoutesMissing.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkRoutesMissing"})'
        exp_samples: []
  - name: OnlinkRoutesMissing is silent when another program's route explains it
    interval: 30s
    input_series:
      - { series: 'onlink_routes_desired{job="onlink", instance="a"}', values: '3x200' }
      - { series: 'onlink_routes_installed{job="onlink", instance="a"}', values: '2x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkRoutesMissing", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkRoutesMissing", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkRoutesMissing", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkRouteConflict fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkRouteConflict
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a', reason: 'foreign_proto' }
            exp_annotations:
              summary: 'Another program''s route replaces a mesh route.'
              description: '1 routes of a are left out because another program''s route is in their place (foreign_proto). Traffic follows that route. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkRouteConflict.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkRouteConflict"})'
        exp_samples: []
  - name: OnlinkRouteConflict is silent for a conflict of two minutes
    interval: 30s
    input_series:
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '0x4 1x4 0x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkRouteConflict", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkRouteConflict", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkRouteConflict", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkRouteDrift fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_route_drift_repairs_total{job="onlink", instance="a", kind="missing"}', values: '0x4 0+1x60' }
    alert_rule_test:
      - eval_time: 8m
        alertname: OnlinkRouteDrift
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'Another program keeps changing mesh routes.'
              description: 'a restored 11 routes or settings within 15 minutes. Packets are lost each time. First: onlink history'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkRouteDrift.md
    promql_expr_test:
      - eval_time: 8m
        expr: 'count(ALERTS{alertname!="OnlinkRouteDrift"})'
        exp_samples: []
  - name: OnlinkRouteDrift is silent after one repair
    interval: 30s
    input_series:
      - { series: 'onlink_route_drift_repairs_total{job="onlink", instance="a", kind="missing"}', values: '0x4 2x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkRouteDrift", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkRouteDrift", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkRouteDrift", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkReconcileErrors fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="ok"}', values: '1+1x60' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="error"}', values: '1+1x60' }
    alert_rule_test:
      - eval_time: 15m
        alertname: OnlinkReconcileErrors
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'The kernel rejects route changes.'
              description: '50% of the route updates on a fail. Routes may be missing or outdated. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkReconcileErrors.md
    promql_expr_test:
      - eval_time: 15m
        expr: 'count(ALERTS{alertname!="OnlinkReconcileErrors"})'
        exp_samples: []
  - name: OnlinkReconcileErrors is silent after one error
    interval: 30s
    input_series:
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="ok"}', values: '1+1x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="error"}', values: '0x4 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkReconcileErrors", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkReconcileErrors", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkReconcileErrors", alertstate="firing"}', exp_samples: [] }
  - name: a conflicting route fires OnlinkRouteConflict alone
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '1x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="ok"}', values: '1+1x200' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="error"}', values: '0x200' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="a"}', values: '25x200' }
    promql_expr_test:
      - eval_time: 30m
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkRouteConflict"}', value: 1 }
  - name: OnlinkReconcileErrors fires for other errors during a route conflict
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '1x60' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="ok"}', values: '1+1x60' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="error"}', values: '1+1x60' }
      - { series: 'onlink_reconcile_last_success_timestamp_seconds{job="onlink", instance="a"}', values: '0+30x60' }
    promql_expr_test:
      - eval_time: 15m
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkRouteConflict"}', value: 1 }
          - { labels: '{alertname="OnlinkReconcileErrors"}', value: 1 }
  - name: OnlinkReconcileStalled fires for a hanging loop during a route conflict
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="a", reason="foreign_proto"}', values: '1x60' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="ok"}', values: '1x60' }
      - { series: 'onlink_reconciles_total{job="onlink", instance="a", result="error"}', values: '0x60' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="a"}', values: '0+30x60' }
    promql_expr_test:
      - eval_time: 10m
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkRouteConflict"}', value: 1 }
          - { labels: '{alertname="OnlinkReconcileStalled"}', value: 1 }
  - name: OnlinkReconcileStalled fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="a"}', values: '0+30x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkReconcileStalled
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'A host has stopped updating its routes.'
              description: >-
                a has not updated its routes for 10m 0s; it should do so every 30 s. Existing routes stay.
                First: onlink status
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkReconcileStalled.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkReconcileStalled"})'
        exp_samples: []
  - name: OnlinkReconcileStalled is silent while routes are updated every 30 s
    interval: 30s
    input_series:
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="a"}', values: '25x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkReconcileStalled", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkReconcileStalled", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkReconcileStalled", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkNetlinkOverruns fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_netlink_overruns_total{job="onlink", instance="a"}', values: '0+1x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkNetlinkOverruns
        exp_alerts:
          - exp_labels: { severity: 'info', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'The kernel drops notifications for an Onlink agent.'
              description: 'a lost notifications 20 times within 15 minutes. Routes stay correct, but each time costs CPU. First: timeout 10 ip monitor route link'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkNetlinkOverruns.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkNetlinkOverruns"})'
        exp_samples: []
  - name: OnlinkNetlinkOverruns is silent after one
    interval: 30s
    input_series:
      - { series: 'onlink_netlink_overruns_total{job="onlink", instance="a"}', values: '0x4 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkNetlinkOverruns", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkNetlinkOverruns", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkNetlinkOverruns", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkConvergenceSlow fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="5"}', values: '0x60' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="10"}', values: '0+1x60' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="+Inf"}', values: '0+1x60' }
    alert_rule_test:
      - eval_time: 25m
        alertname: OnlinkConvergenceSlow
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink' }
            exp_annotations:
              summary: 'Route changes take too long.'
              description: 'In job onlink, 1 % of the changes take longer than 9.95s to reach the kernel. New hosts are reachable late. First: look for overloaded hosts.'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkConvergenceSlow.md
    promql_expr_test:
      - eval_time: 25m
        expr: 'count(ALERTS{alertname!="OnlinkConvergenceSlow"})'
        exp_samples: []
  - name: OnlinkConvergenceSlow fires when 50 hosts come back within a minute and each takes 30 s, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="5.0"}', values: '100x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="10.0"}', values: '100x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="+Inf"}', values: '100x19 125 150x200' }
    promql_expr_test:
      - eval_time: 16m
        expr: ALERTS
        exp_samples:
          - labels: 'ALERTS{alertname="OnlinkConvergenceSlow", alertstate="firing", job="onlink", severity="warning"}'
            value: 1
      - eval_time: 35m
        expr: ALERTS
        exp_samples:
          - labels: 'ALERTS{alertname="OnlinkConvergenceSlow", alertstate="firing", job="onlink", severity="warning"}'
            value: 1
      - { eval_time: 60m, expr: ALERTS, exp_samples: [] }
  - name: OnlinkConvergenceSlow is silent after a single slow change
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="5.0"}', values: '0+1x40 40x160' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="10.0"}', values: '0+1x40 40x160' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="+Inf"}', values: '0+1x40 41x160' }
    promql_expr_test:
      - { eval_time: 12m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 26m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 45m, expr: ALERTS, exp_samples: [] }
      - { eval_time: 90m, expr: ALERTS, exp_samples: [] }
  - name: OnlinkConvergenceSlow is silent when ten hosts wait 7 s for a dead host behind NAT
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="leave", le="5.0"}', values: '0x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="leave", le="10.0"}', values: '0x19 10x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="leave", le="+Inf"}', values: '0x19 10x200' }
    promql_expr_test:
      - { eval_time: 16m, expr: ALERTS, exp_samples: [] }
  - name: OnlinkConvergenceSlow is silent while changes take less than 5 s
    interval: 30s
    input_series:
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="5"}', values: '0+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="10"}', values: '0+1x200' }
      - { series: 'onlink_convergence_duration_seconds_bucket{job="onlink", instance="a", kind="join", le="+Inf"}', values: '0+1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkConvergenceSlow", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkConvergenceSlow", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkConvergenceSlow", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 90m, expr: 'ALERTS{alertname="OnlinkConvergenceSlow", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkTunnelDown fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_tunnel_up{job="onlink", instance="a"}', values: '1x2 0x60' }
    alert_rule_test:
      - eval_time: 5m
        alertname: OnlinkTunnelDown
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'The tunnel of a host is down.'
              description: 'The IPIP tunnel on a is missing or down, so this host reaches no other subnet. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkTunnelDown.md
    promql_expr_test:
      - eval_time: 5m
        expr: 'count(ALERTS{alertname!="OnlinkTunnelDown"})'
        exp_samples: []
  - name: OnlinkTunnelDown is silent when the agent restores it at once
    interval: 30s
    input_series:
      - { series: 'onlink_tunnel_up{job="onlink", instance="a"}', values: '1x2 0x1 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkTunnelDown", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkTunnelDown", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkTunnelDown", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkTunnelCarrierErrors fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_tunnel_transmit_carrier_errors_total{job="onlink", instance="a"}', values: '0+30x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkTunnelCarrierErrors
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'A host has no network route to a peer.'
              description: 'a drops 1.00 packets per second because it cannot reach a peer''s node IP. First: ip route get NODE_IP'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkTunnelCarrierErrors.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkTunnelCarrierErrors"})'
        exp_samples: []
  - name: OnlinkTunnelCarrierErrors is silent after a short outage
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_tunnel_transmit_carrier_errors_total{job="onlink", instance="a"}', values: '0x4 30x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkTunnelCarrierErrors", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkTunnelCarrierErrors", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkTunnelCarrierErrors", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkTunnelCarrierErrors is silent while a host joins every two minutes
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_tunnel_transmit_carrier_errors_total{job="onlink", instance="a"}', values: '0x3 5x3 10x3 15x3 20x3 25x3 30x3 35x3 40x3 45x3 50x3' }
    promql_expr_test:
      - { eval_time: 20m, expr: 'ALERTS{alertname="OnlinkTunnelCarrierErrors"}', exp_samples: [] }
  - name: OnlinkTunnelLoop fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_tunnel_transmit_loops_total{job="onlink", instance="a"}', values: '0+30x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkTunnelLoop
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'A host routes tunnel packets back into the tunnel.'
              description: 'a drops 1.00 packets per second because the route to a peer''s node IP leads into the tunnel. That peer is unreachable. First: ip route show dev tunl0'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkTunnelLoop.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkTunnelLoop"})'
        exp_samples: []
  - name: OnlinkTunnelLoop is silent while the counter does not change
    interval: 30s
    input_series:
      - { series: 'onlink_tunnel_transmit_loops_total{job="onlink", instance="a"}', values: '5x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkTunnelLoop", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkTunnelLoop", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkTunnelLoop", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkPathProtocol4Dropped fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="ok"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkPathProtocol4Dropped
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a', peer: 'b' }
            exp_annotations:
              summary: 'Tunnel packets to a peer are blocked.'
              description: 'Between a and b no tunnel packet arrives, although both agents run. All traffic between them is lost. A firewall blocks the tunnel, the hosts cannot reach each other, or they lack IPsec keys. First: onlink paths'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathProtocol4Dropped.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkPathProtocol4Dropped"})'
        exp_samples: []
  - name: OnlinkPathProtocol4Dropped is silent when the path is soon ok again
    interval: 30s
    input_series:
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="protocol_4_dropped"}', values: '1x4 stale' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="ok"}', values: '_x5 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkPathProtocol4Dropped", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkPathProtocol4Dropped", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkPathProtocol4Dropped", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkPathRelayed fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_peer_relay{job="onlink", instance="a", peer="c", via="b"}', values: '1x60' }
      - { series: 'onlink_relayed_peers{job="onlink", instance="a"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkPathRelayed
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a', peer: 'c' }
            exp_annotations:
              summary: 'A peer is reached only through a relay.'
              description: 'No carrier passes between a and c. Traffic goes through a third host, which hides the fault. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathRelayed.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkPathRelayed"})'
        exp_samples: []
  - name: OnlinkPathRelayed is silent when the path is soon direct again
    interval: 30s
    input_series:
      - { series: 'onlink_peer_relay{job="onlink", instance="a", peer="c", via="b"}', values: '1x4 stale' }
      - { series: 'onlink_relayed_peers{job="onlink", instance="a"}', values: '1x4 0x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkPathRelayed", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkPathRelayed", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkPathBlackHole fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="black_hole"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="ok"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="black_hole"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="black_hole"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkPathBlackHole
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a', peer: 'b' }
            exp_annotations:
              summary: 'Large packets to a peer are lost.'
              description: 'The path from a to b carries smaller packets than its routes allow. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathBlackHole.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkPathBlackHole"})'
        exp_samples: []
  - name: OnlinkPathBlackHole is silent, and the host is ok, while its routes have the right MTU
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="black_hole"}', values: '1x20' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="black_hole"}', values: '1x20' }
    promql_expr_test:
      - eval_time: 11m
        expr: 'ALERTS'
        exp_samples: []
      - eval_time: 11m
        expr: 'count by (state) (instance:onlink_state)'
        exp_samples:
          - { labels: '{state="ok"}', value: 1 }
  - name: OnlinkNotEncrypted fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_peer_encryption{job="onlink", instance="a", peer="b", state="blocked"}', values: '1x60' }
      - { series: 'onlink_peer_encryption{job="onlink", instance="a", peer="c", state="encrypted"}', values: '1x60' }
      - { series: 'onlink_encryption_peers{job="onlink", instance="a", state="blocked"}', values: '1x60' }
      - { series: 'onlink_encryption_peers{job="onlink", instance="d", state="refused"}', values: '3x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkNotEncrypted
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a', peer: 'b' }
            exp_annotations:
              summary: 'A pair of hosts should encrypt but does not.'
              description: 'Traffic between a and b is readable, or stopped if encryption is required. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkNotEncrypted.md
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'd' }
            exp_annotations:
              summary: 'A pair of hosts should encrypt but does not.'
              description: 'Traffic between d and 3 peers is readable, or stopped if encryption is required. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkNotEncrypted.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkNotEncrypted"})'
        exp_samples: []
  - name: OnlinkNotEncrypted fires for plain text on a public path
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - series: 'onlink_peer_encryption{job="onlink", instance="a", peer="b", state="exposed"}'
        values: '1x60'
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname="OnlinkNotEncrypted", alertstate="firing", peer="b"})'
        exp_samples: [{ labels: '{}', value: 1 }]
  - name: OnlinkNotEncrypted is silent while encryption is turned on
    interval: 30s
    input_series:
      - { series: 'onlink_peer_encryption{job="onlink", instance="a", peer="b", state="negotiating"}', values: '1x4 stale' }
      - { series: 'onlink_peer_encryption{job="onlink", instance="a", peer="b", state="encrypted"}', values: '_x5 1x200' }
      - { series: 'onlink_peer_encryption{job="onlink", instance="a", peer="c", state="peer_off"}', values: '1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkNotEncrypted", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkNotEncrypted", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkPathOneWay fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="ok"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkPathOneWay
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a', peer: 'b' }
            exp_annotations:
              summary: 'Tunnel packets pass in one direction only.'
              description: 'Between a and b packets pass in one direction only, so no connection works. First: onlink paths'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathOneWay.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkPathOneWay"})'
        exp_samples: []
  - name: OnlinkPathOneWay is silent when the path is soon ok again
    interval: 30s
    input_series:
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="one_way"}', values: '1x4 stale' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="ok"}', values: '_x5 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkPathOneWay", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkPathOneWay", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkPathOneWay", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkPathGuardDrops fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="guard_drops"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="ok"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkPathGuardDrops
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a', peer: 'b' }
            exp_annotations:
              summary: 'A packet guard drops a peer''s packets.'
              description: 'Between a and b the packet guard drops traffic, probably because it comes from an address other than the node IP. First: onlink paths'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathGuardDrops.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkPathGuardDrops"})'
        exp_samples: []
  - name: OnlinkPathGuardDrops is silent when the path is soon ok again
    interval: 30s
    input_series:
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="guard_drops"}', values: '1x4 stale' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="ok"}', values: '_x5 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkPathGuardDrops", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkPathGuardDrops", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkPathGuardDrops", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkPathProtocol4Dropped fires for agents without metrics per peer
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="ok"}', values: '497x60' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="protocol_4_dropped"}', values: '2x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkPathProtocol4Dropped
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'Tunnel packets to a peer are blocked.'
              description: 'Between a and 2 peers no tunnel packet arrives, although both agents run. All traffic between them is lost. A firewall blocks the tunnel, the hosts cannot reach each other, or they lack IPsec keys. First: onlink paths'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkPathProtocol4Dropped.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkPathProtocol4Dropped"})'
        exp_samples: []
  - name: OnlinkPathProtocol4Dropped fires without keys and without a direct path
    interval: 30s
    input_series:
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="no_keys"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="indirect_only"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="d", verdict="ok"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="x", verdict="no_keys"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="y", verdict="indirect_only"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count by (instance, peer) (ALERTS{alertname="OnlinkPathProtocol4Dropped", alertstate="firing"})'
        exp_samples:
          - { labels: '{instance="a", peer="b"}', value: 1 }
          - { labels: '{instance="a", peer="c"}', value: 1 }
          - { labels: '{instance="x"}', value: 1 }
          - { labels: '{instance="y"}', value: 1 }
  - name: OnlinkPathProtocol4Dropped fires on time while the verdict changes
    interval: 30s
    input_series:
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="protocol_4_dropped"}', values: '1x5 stale' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="indirect_only"}', values: '_x6 1x60' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'count by (peer) (ALERTS{alertname="OnlinkPathProtocol4Dropped", alertstate="firing"})'
        exp_samples: [{ labels: '{peer="b"}', value: 1 }]
  - name: OnlinkPathProtocol4Dropped names each peer once
    interval: 30s
    input_series:
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="protocol_4_dropped"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count by (peer) (ALERTS{alertname="OnlinkPathProtocol4Dropped"})'
        exp_samples: [{ labels: '{peer="b"}', value: 1 }]
  - name: OnlinkProbesDown fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_probe_up{job="onlink", instance="a"}', values: '1x4 0x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkProbesDown
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'A host cannot test its tunnel paths.'
              description: 'a has had no probe socket on its tunnel for 15 minutes. Its broken paths are not noticed, and get no fallback. First: journalctl -u onlink -n 50'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkProbesDown.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkProbesDown"})'
        exp_samples: []
  - name: OnlinkProbesDown is silent while a tunnel is without its address for five minutes
    interval: 30s
    input_series:
      - { series: 'onlink_probe_up{job="onlink", instance="a"}', values: '1x4 0x10 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkProbesDown", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkProbesDown", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkProbesDown", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkSubnetContested fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="a", reason="contested"}', values: '1x60' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="b", reason="own_subnet"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 5m
        alertname: OnlinkSubnetContested
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink' }
            exp_annotations:
              summary: 'Two hosts claim the same subnet.'
              description: 'In job onlink, 1 subnets are claimed twice. The host with the newer claim is unreachable there. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkSubnetContested.md
    promql_expr_test:
      - eval_time: 5m
        expr: 'count(ALERTS{alertname!="OnlinkSubnetContested"})'
        exp_samples: []
  - name: OnlinkSubnetContested is silent when a claim is refused for another reason
    interval: 30s
    input_series:
      - { series: 'onlink_claims_rejected{job="onlink", instance="a", reason="malformed"}', values: '2x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkSubnetContested", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkSubnetContested", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkSubnetContested", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkClaimRejected fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="a", reason="grant_missing"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkClaimRejected
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', reason: 'grant_missing' }
            exp_annotations:
              summary: 'The subnets of a host are rejected.'
              description: 'In job onlink, 1 claims are rejected (grant_missing). These subnets are unreachable. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkClaimRejected.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkClaimRejected"})'
        exp_samples: []
  - name: OnlinkClaimRejected is silent when it was refused for two minutes
    interval: 30s
    input_series:
      - { series: 'onlink_claims_rejected{job="onlink", instance="a", reason="grant_missing"}', values: '0x4 1x4 0x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkClaimRejected", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkClaimRejected", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkClaimRejected", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkGossipRejected fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_gossip_rejected_total{job="onlink", instance="a", reason="mac"}', values: '0+60x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkGossipRejected
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'Strangers send packets to the gossip port.'
              description: 'a rejects 2.00 packets per second that no member can have sent. Traffic continues. First: tcpdump -nni any port 5114'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkGossipRejected.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkGossipRejected"})'
        exp_samples: []
  - name: OnlinkGossipRejected is silent after a scan of ports
    interval: 30s
    input_series:
      - { series: 'onlink_gossip_rejected_total{job="onlink", instance="a", reason="mac"}', values: '0x4 60x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkGossipRejected", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkGossipRejected", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkGossipRejected", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkKeyLeftBehind fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_gossip_unknown_key_total{job="onlink", instance="a", address="192.0.2.9"}', values: '0+2x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkKeyLeftBehind
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', address: '192.0.2.9' }
            exp_annotations:
              summary: 'A host uses a mesh key that others do not have.'
              description: '192.0.2.9 in job onlink encrypts gossip with an unknown or retired key, so it cannot be a member. If it is new, its image is outdated. First: onlink status on that host.'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkKeyLeftBehind.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkKeyLeftBehind"})'
        exp_samples: []
  - name: OnlinkKeyLeftBehind fires for a host that keeps trying with a retired key, and not for a short attempt
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_gossip_retired_key{job="onlink", instance="a", address="192.0.2.8"}', values: '1x6 stale' }
      - { series: 'onlink_gossip_retired_key{job="onlink", instance="a", address="192.0.2.9"}', values: '1x60' }
      - { series: 'onlink_gossip_retired_key{job="onlink", instance="b", address="192.0.2.9"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 11m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkKeyLeftBehind", address="192.0.2.9"}', value: 1 }
  - name: OnlinkKeyLeftBehind believes a host without peers only if no host has peers
    interval: 30s
    input_series:
      - { series: 'onlink_gossip_unknown_key_total{job="onlink", instance="a", address="192.0.2.2"}', values: '0+2x80' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '0x80' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x40 0x40' }
    promql_expr_test:
      - { eval_time: 19m, expr: 'ALERTS{alertname="OnlinkKeyLeftBehind"}', exp_samples: [] }
      - { eval_time: 35m, expr: 'count(ALERTS{alertname="OnlinkKeyLeftBehind", alertstate="firing"})', exp_samples: [{ value: 1 }] }
  - name: OnlinkKeyLeftBehind is silent after the key file came some minutes late
    interval: 30s
    input_series:
      - { series: 'onlink_gossip_unknown_key_total{job="onlink", instance="a", address="192.0.2.9"}', values: '0x4 9x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkKeyLeftBehind", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkKeyLeftBehind", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkKeyLeftBehind", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkKeyFileBad fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_gossip_key_file_bad{job="onlink", instance="a"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkKeyFileBad
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'The key file of a host is invalid.'
              description: 'a cannot use its key file: it is missing, malformed or readable by others. The previous keys stay in effect, but the agent would not start again. First: ls -l /etc/onlink/key'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkKeyFileBad.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkKeyFileBad"})'
        exp_samples: []
  - name: OnlinkKeyFileBad is silent while the file is replaced
    interval: 30s
    input_series:
      - { series: 'onlink_gossip_key_file_bad{job="onlink", instance="a"}', values: '0x4 1x4 0x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkKeyFileBad", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkKeyFileBad", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkKeyFileBad", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkUnsealed fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_gossip_sealed{job="onlink", instance="a"}', values: '0x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkUnsealed
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'Gossip of a host is not encrypted.'
              description: 'a runs with insecure set. Anyone who reaches its gossip port can change its routes. First: onlink config'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkUnsealed.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkUnsealed"})'
        exp_samples: []
  - name: OnlinkUnsealed is silent after a trial of ten minutes
    interval: 30s
    input_series:
      - { series: 'onlink_gossip_sealed{job="onlink", instance="a"}', values: '0x20 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkUnsealed", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkUnsealed", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkUnsealed", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkHostObstacle fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_host_obstacles{job="onlink", instance="a", kind="forwarding"}', values: '1x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkHostObstacle
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a', kind: 'forwarding' }
            exp_annotations:
              summary: 'A host''s own settings block mesh traffic.'
              description: 'On a, 1 settings or rules block mesh traffic or may do so (forwarding). First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkHostObstacle.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkHostObstacle"})'
        exp_samples: []
  - name: OnlinkHostObstacle is silent when it lasted five minutes
    interval: 30s
    input_series:
      - { series: 'onlink_host_obstacles{job="onlink", instance="a", kind="forwarding"}', values: '0x4 1x10 0x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkHostObstacle", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkHostObstacle", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkHostObstacle", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkGuardMissing fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="a", backend="nftables"}', values: '0x60' }
    alert_rule_test:
      - eval_time: 10m
        alertname: OnlinkGuardMissing
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'The packet guard of a host is not active.'
              description: 'a accepts tunnel packets from anyone who can reach it. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkGuardMissing.md
    promql_expr_test:
      - eval_time: 10m
        expr: 'count(ALERTS{alertname!="OnlinkGuardMissing"})'
        exp_samples: []
  - name: OnlinkGuardMissing is silent while another back end guards
    interval: 30s
    input_series:
      - { series: 'onlink_guard_active{job="onlink", instance="a", backend="nftables"}', values: '0x200' }
      - { series: 'onlink_guard_active{job="onlink", instance="a", backend="tc"}', values: '1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkGuardMissing", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkGuardMissing", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkGuardMissing", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkAccessMissing fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_access_active{job="onlink", instance="a", mode="enforce"}', values: '1x2 0x60' }
    alert_rule_test:
      - eval_time: 5m
        alertname: OnlinkAccessMissing
        exp_alerts:
          - exp_labels: { severity: 'critical', job: 'onlink', instance: 'a', mode: 'enforce' }
            exp_annotations:
              summary: 'The access rules of a host are not in place.'
              description: 'a cannot write its access rules, so all its ports may be open to the mesh. First: onlink status'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkAccessMissing.md
    promql_expr_test:
      - eval_time: 5m
        expr: 'count(ALERTS{alertname!="OnlinkAccessMissing"})'
        exp_samples: []
  - name: OnlinkAccessMissing is silent when the agent restores the rules at once
    interval: 30s
    input_series:
      - { series: 'onlink_access_active{job="onlink", instance="a", mode="enforce"}', values: '1x2 0 1x200' }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="OnlinkAccessMissing", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 3m, expr: 'ALERTS{alertname="OnlinkAccessMissing", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkGuardDrops fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_guard_dropped_packets_total{job="onlink", instance="a", reason="stranger"}', values: '0+60x60' }
    alert_rule_test:
      - eval_time: 20m
        alertname: OnlinkGuardDrops
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a', reason: 'stranger' }
            exp_annotations:
              summary: 'Strangers send tunnel packets to a host.'
              description: 'The packet guard of a drops 2.00 packets per second (stranger). Traffic of the mesh continues. First: onlink paths'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkGuardDrops.md
    promql_expr_test:
      - eval_time: 20m
        expr: 'count(ALERTS{alertname!="OnlinkGuardDrops"})'
        exp_samples: []
  - name: OnlinkGuardDrops is silent after a handful of packets
    interval: 30s
    input_series:
      - { series: 'onlink_guard_dropped_packets_total{job="onlink", instance="a", reason="stranger"}', values: '0x4 60x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkGuardDrops", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkGuardDrops", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkGuardDrops", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkGuardDrift fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x200' }
      - { series: 'onlink_guard_repairs_total{job="onlink", instance="a"}', values: '0+1x60' }
    alert_rule_test:
      - eval_time: 6m
        alertname: OnlinkGuardDrift
        exp_alerts:
          - exp_labels: { severity: 'warning', job: 'onlink', instance: 'a' }
            exp_annotations:
              summary: 'Another program keeps removing the packet guard.'
              description: 'a restored its packet guard 12 times within 15 minutes. In between it accepts tunnel packets from anyone. First: nft monitor'
              runbook_url: https://onlink.example/grafana/runbooks/OnlinkGuardDrift.md
    promql_expr_test:
      - eval_time: 6m
        expr: 'count(ALERTS{alertname!="OnlinkGuardDrift"})'
        exp_samples: []
  - name: OnlinkGuardDrift is silent after a reload of a firewall
    interval: 30s
    input_series:
      - { series: 'onlink_guard_repairs_total{job="onlink", instance="a"}', values: '0x4 1x200' }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="OnlinkGuardDrift", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 12m, expr: 'ALERTS{alertname="OnlinkGuardDrift", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="OnlinkGuardDrift", alertstate="firing"}', exp_samples: [] }
  - name: OnlinkAgentDown fires without a gap when the target of a dead host ends
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="1f"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="1f"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="a", node="c"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="b", node="c"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="c"}', values: '0x14 stale' }
    promql_expr_test:
      - eval_time: 8m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="c"}', value: 1 }
      - eval_time: 25m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="c"}', value: 1 }
  - name: OnlinkAgentDown fires while a stranger with the same name answers, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="1f"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="1f"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="a", node="c"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="b", node="c"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="c"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '5x60' }
      - { series: 'onlink_node_info{job="onlink", instance="c", node="c"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="c", index="0", fingerprint="k2"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="c", hash="2f"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="c", code="dns"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 25m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="c"}', value: 1 }
  - name: OnlinkAgentDown fires once if the instance is an address
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="1f"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="1f"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="a", node="c"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="b", node="c"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="192.0.2.3:5115"}', values: '1 0x60' }
      - { series: 'onlink_node_info{job="onlink", instance="192.0.2.3:5115", node="c"}', values: '1 stale' }
    promql_expr_test:
      - eval_time: 25m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="192.0.2.3:5115"}', value: 1 }
  - name: OnlinkAgentAlone fires for a host that is cut off from a mesh of three, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="1f"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="1f"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="a", node="c"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="b", node="c"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="c"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="c", state="alive"}', values: '2x1 0x60' }
      - { series: 'onlink_node_info{job="onlink", instance="c", node="c"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="c", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="c", hash="2f"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="c", node="a"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="c", node="b"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="c", code="isolated"}', values: '1x60' }
      - { series: 'onlink_service_lost{job="onlink", instance="c", name="db", node="a"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 5m30s
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
      - eval_time: 25m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentAlone", instance="c", state="alive"}', value: 1 }
  - name: OnlinkPathProtocol4Dropped fires once for a blocked host of three
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="ok"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="no_tunnel"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="ok"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="b", code="no_tunnel"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="b", peer="c", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="c", node="c"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="protocol_4_dropped"}', values: '2x60' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="ok"}', values: '0x60' }
      - { series: 'onlink_problems{job="onlink", instance="c", code="no_tunnel"}', values: '2x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="c", peer="a", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="c", peer="b", verdict="protocol_4_dropped"}', values: '1x60' }
      - { series: 'onlink_host_obstacles{job="onlink", instance="c", kind="firewall_input"}', values: '1x60' }
      - { series: 'onlink_host_obstacles{job="onlink", instance="c", kind="firewall_forward"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="c", code="firewall_input"}', values: '1x60' }
      - { series: 'onlink_peer_encryption{job="onlink", instance="a", peer="c", state="negotiating"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 25m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkPathProtocol4Dropped", instance="c"}', value: 1 }
  - name: OnlinkPathOneWay fires once for each of two hosts of four, whose instances are addresses
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a:5115"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="a:5115", node="a"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="a:5115", verdict="one_way"}', values: '2x60' }
      - { series: 'onlink_paths{job="onlink", instance="a:5115", verdict="ok"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a:5115", code="no_tunnel"}', values: '2x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a:5115", peer="c", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a:5115", peer="d", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="b:5115", node="b"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="b:5115", verdict="one_way"}', values: '2x60' }
      - { series: 'onlink_paths{job="onlink", instance="b:5115", verdict="ok"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="b:5115", code="no_tunnel"}', values: '2x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="b:5115", peer="c", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="b:5115", peer="d", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="c:5115", node="c"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="c:5115", verdict="one_way"}', values: '3x60' }
      - { series: 'onlink_paths{job="onlink", instance="c:5115", verdict="ok"}', values: '0x60' }
      - { series: 'onlink_problems{job="onlink", instance="c:5115", code="no_tunnel"}', values: '3x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="c:5115", peer="a", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="c:5115", peer="b", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="c:5115", peer="d", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_node_info{job="onlink", instance="d:5115", node="d"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="d:5115", verdict="one_way"}', values: '3x60' }
      - { series: 'onlink_paths{job="onlink", instance="d:5115", verdict="ok"}', values: '0x60' }
      - { series: 'onlink_problems{job="onlink", instance="d:5115", code="no_tunnel"}', values: '3x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="d:5115", peer="a", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="d:5115", peer="b", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="d:5115", peer="c", verdict="one_way"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 25m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkPathOneWay", instance="c:5115"}', value: 1 }
          - { labels: '{alertname="OnlinkPathOneWay", instance="d:5115"}', value: 1 }
  - name: OnlinkPathLossy fires while the verdict is ok at times, and nothing else
    interval: 30s
    input_series:
      - { series: 'onlink_peer_probe_loss_ratio{job="onlink", instance="a", peer="b"}', values: '0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3 0.35 0.15 0.3' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="ok"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkPathLossy", instance="a", peer="b"}', value: 1 }
  - name: OnlinkPathLossy is silent after a short outage
    interval: 30s
    input_series:
      - { series: 'onlink_peer_probe_loss_ratio{job="onlink", instance="a", peer="b"}', values: '0x4 0.15x56' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="b", verdict="ok"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkNoSubnet fires once, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_pool_size{job="onlink", instance="a", kind="subnets", range="10.50.0.0/23"}', values: '2x60' }
      - { series: 'onlink_pool_free{job="onlink", instance="a", kind="subnets", range="10.50.0.0/23"}', values: '0x60' }
      - { series: 'onlink_host_without_subnet{job="onlink", instance="a", node="c"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="no_subnet"}', values: '1x60' }
      - { series: 'onlink_host_without_subnet{job="onlink", instance="b", node="c"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="b", code="no_subnet"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 25m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkNoSubnet", instance="c"}', value: 1 }
  - name: OnlinkNoSubnet is silent when the host soon gets one
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_host_without_subnet{job="onlink", instance="a", node="c"}', values: '1x4 stale' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkSubnetsLow fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_pool_size{job="onlink", instance="a", kind="subnets", range="10.50.0.0/16"}', values: '256x60' }
      - { series: 'onlink_pool_free{job="onlink", instance="a", kind="subnets", range="10.50.0.0/16"}', values: '25x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkSubnetsLow", range="10.50.0.0/16"}', value: 1 }
  - name: OnlinkSubnetsLow is silent above a tenth
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_pool_size{job="onlink", instance="a", kind="subnets", range="10.50.0.0/16"}', values: '256x60' }
      - { series: 'onlink_pool_free{job="onlink", instance="a", kind="subnets", range="10.50.0.0/16"}', values: '27x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkSeedsGone fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_seeds_alive{job="onlink", instance="a"}', values: '0x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkSeedsGone"}', value: 1 }
  - name: OnlinkSeedsGone is silent while one host has a live seed
    interval: 30s
    input_series:
      - { series: 'onlink_seeds_alive{job="onlink", instance="a"}', values: '0x60' }
      - { series: 'onlink_seeds_alive{job="onlink", instance="b"}', values: '1x60' }
    promql_expr_test:
      - { eval_time: 20m, expr: 'ALERTS{alertname="OnlinkSeedsGone"}', exp_samples: [] }
  - name: OnlinkAddressesLow fires, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_pool_size{job="onlink", instance="a", kind="addresses", range="10.50.1.0/24"}', values: '253x60' }
      - { series: 'onlink_pool_free{job="onlink", instance="a", kind="addresses", range="10.50.1.0/24"}', values: '25x60' }
    promql_expr_test:
      - eval_time: 20m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAddressesLow", instance="a", range="10.50.1.0/24"}', value: 1 }
  - name: OnlinkAddressesLow is silent during a short peak
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_pool_size{job="onlink", instance="a", kind="addresses", range="10.50.1.0/24"}', values: '253x60' }
      - { series: 'onlink_pool_free{job="onlink", instance="a", kind="addresses", range="10.50.1.0/24"}', values: '5x20 100x40' }
    promql_expr_test:
      - eval_time: 16m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkServiceDown fires once, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_service_lost{job="onlink", instance="a", name="db", node="b"}', values: '1x60' }
      - { series: 'onlink_service_lost{job="onlink", instance="b", name="db", node="b"}', values: '1x60' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '0x60' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
  - name: OnlinkAgentDown outlasts OnlinkServiceDown if the service returns soon after its host
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'up{job="onlink", instance="b"}', values: '0x9 1x10' }
      - { series: 'onlink_service_lost{job="onlink", instance="a", name="db", node="b"}', values: '1x10 stale' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '_x11 1x9' }
    promql_expr_test:
      - eval_time: 10m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="b"}', value: 1 }
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
      - eval_time: 11m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="b"}', value: 1 }
      - eval_time: 12m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkAgentDown ends three minutes after the return of a host whose service stays down
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'up{job="onlink", instance="b"}', values: '0x9 1x10' }
      - { series: 'onlink_service_lost{job="onlink", instance="a", name="db", node="b"}', values: '1x20' }
    promql_expr_test:
      - eval_time: 11m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="b"}', value: 1 }
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
      - eval_time: 13m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
  - name: OnlinkAgentDown ends at once if a host with a lost service is forgotten
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'up{job="onlink", instance="b"}', values: '0x9 stale' }
      - { series: 'onlink_service_lost{job="onlink", instance="a", name="db", node="b"}', values: '1x20' }
    promql_expr_test:
      - eval_time: 9m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="b"}', value: 1 }
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
      - eval_time: 10m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
  - name: OnlinkServiceDown is silent while a host has an instance
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_service_lost{job="onlink", instance="a", name="db", node="b"}', values: '1x60' }
      - { series: 'onlink_service_lost{job="onlink", instance="b", name="db", node="b"}', values: '1x60' }
      - { series: 'onlink_service_instances{job="onlink", instance="c", name="db"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkServiceDown fires after a reboot, despite a former host's drain and a missed scrape
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x20' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.8.0"}', values: '1x20' }
      - { series: 'onlink_service_instances{job="onlink", instance="a", name="db"}', values: '1x1 stale' }
      - { series: 'onlink_service_drained{job="onlink", instance="a", name="db"}', values: '_x2 1x20' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x3 0 1x5 0 1x9' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x3 stale 1x5 stale 1x9' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="0.8.0"}', values: '1x3 stale 1x5 stale 1x9' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '1x3 stale' }
    promql_expr_test:
      - eval_time: 11m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
  - name: OnlinkServiceDown is silent during a drain, and fires when the drain ends without an instance
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="b"}', values: '1x20' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x20' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="0.8.0"}', values: '1x20' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '1 1 0 stale' }
      - { series: 'onlink_service_drained{job="onlink", instance="b", name="db"}', values: '_x2 1x6 stale' }
    promql_expr_test:
      - eval_time: 8m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
      - eval_time: 15m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
  - name: OnlinkServiceDown is silent while one of the last hosts is drained as a whole
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x20' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.8.0"}', values: '1x20' }
      - { series: 'onlink_service_instances{job="onlink", instance="a", name="db"}', values: '1 1 stale' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x20' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x20' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="0.8.0"}', values: '1x20' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '1 1 0 stale' }
      - { series: 'onlink_service_drained{job="onlink", instance="b", name="*"}', values: '_x2 1x20' }
    promql_expr_test:
      - eval_time: 8m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkServiceDown is silent after the end of a short-lived host, also if its name returns
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x20' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.8.0"}', values: '1x20' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x1 stale 1x9' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x1 stale 1x9' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="0.8.0"}', values: '1x1 stale 1x9' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '1x1 stale' }
    promql_expr_test:
      - eval_time: 9m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkServiceDown fires for a host that has left, until any host drains the service
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x20' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="0.8.0"}', values: '1x20' }
      - { series: 'onlink_service_lost{job="onlink", instance="a", name="db", node="b"}', values: '1x20' }
      - { series: 'onlink_service_drained{job="onlink", instance="a", name="db"}', values: '_x7 1x9' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
      - eval_time: 7m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkSettingDiffers fires after half an hour despite a missed scrape
    interval: 1m
    input_series:
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="a", setting="allow"}', values: '7x40' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="b", setting="allow"}', values: '4e9x9 stale 4e9x30' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x9 0 1x30' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="c", setting="allow"}', values: '7x40' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="a", setting="udp"}', values: '5x40' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="b", setting="udp"}', values: '5x40' }
    promql_expr_test:
      - eval_time: 29m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
      - eval_time: 30m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkSettingDiffers", instance="b", setting="allow"}', value: 1 }
  - name: a default follows a named value, but not the value of an agent of 0.8.0
    interval: 1m
    input_series:
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="a", setting="udp"}', values: '5x3' }
      - { series: 'onlink_default_setting_hash{job="onlink", instance="b", setting="udp"}', values: '7x3' }
      - { series: 'onlink_default_setting_hash{job="onlink", instance="c", setting="udp"}', values: '7x3' }
      - { series: 'onlink_default_setting_hash{job="onlink", instance="a", setting="relay"}', values: '1x3' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="old", setting="relay"}', values: '2x3' }
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (instance, setting) (ALERTS{alertname="OnlinkSettingDiffers"})'
        exp_samples:
          - { labels: '{instance="b", setting="udp"}', value: 1 }
          - { labels: '{instance="c", setting="udp"}', value: 1 }
  - name: the hosts that lack the newest change of the mesh differ, even if they are the majority
    interval: 1m
    input_series:
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="a", setting="mesh settings"}', values: '3x3' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="b", setting="mesh settings"}', values: '2x3' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="c", setting="mesh settings"}', values: '2x3' }
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (instance) (ALERTS{alertname="OnlinkSettingDiffers"})'
        exp_samples:
          - { labels: '{instance="b"}', value: 1 }
          - { labels: '{instance="c"}', value: 1 }
  - name: OnlinkSettingDiffers is silent during a change, and names one of two hosts
    interval: 1m
    input_series:
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="a", setting="allow"}', values: '9x9' }
      - { series: 'onlink_shared_setting_hash{job="onlink", instance="b", setting="allow"}', values: '7x2 9x7' }
    promql_expr_test:
      - eval_time: 2m
        expr: 'count by (alertstate) (ALERTS{alertname="OnlinkSettingDiffers"})'
        exp_samples:
          - { labels: '{alertstate="pending"}', value: 1 }
      - eval_time: 3m
        expr: 'ALERTS{alertname="OnlinkSettingDiffers"}'
        exp_samples: []
  - name: each event gets one mark with its own time
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="1"}', values: '1x5 stale' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="2"}', values: '_x6 1x14' }
      # The host's clock is a day fast.
      - { series: 'process_start_time_seconds{job="onlink", instance="a"}', values: '86400x2 86570x2 86750x14' }
      - { series: 'onlink_uptime_seconds{job="onlink", instance="a"}', values: '0+60x2 10+60x2 10+60x14' }
      - { series: 'onlink_host_gone{job="onlink", instance="a", node="b"}', values: '_x8 1 stale' }
      - { series: 'onlink_member_events_total{job="onlink", instance="a", event="fail"}', values: '0x7 1x6 2x5' }
    promql_expr_test:
      - eval_time: 18m
        expr: 'sum by (event, instance) (max_over_time(instance:onlink_event:timestamp[1h]))'
        exp_samples:
          - { labels: '{event="join", instance="a"}', value: 0 }
          - { labels: '{event="restart", instance="a"}', value: 170 }
          - { labels: '{event="upgrade", instance="a"}', value: 350 }
          - { labels: '{event="death", instance="b"}', value: 480 }
          - { labels: '{event="death", instance="A host"}', value: 900 }
      - eval_time: 18m
        expr: 'sum(count_over_time(instance:onlink_event:timestamp[1h]))'
        exp_samples:
          - { labels: '{}', value: 5 }
  - name: the matrix of a large mesh has a cell for each path whose state is known
    interval: 1m
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1' }
      - { series: 'onlink_build_info{job="onlink", instance="a", version="1"}', values: '1' }
      - { series: 'process_start_time_seconds{job="onlink", instance="a"}', values: '1' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="one_way"}', values: '1' }
      - { series: 'up{job="onlink", instance="b"}', values: '1' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1' }
      - { series: 'onlink_build_info{job="onlink", instance="b", version="1"}', values: '1' }
      - { series: 'process_start_time_seconds{job="onlink", instance="b"}', values: '2' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="one_way"}', values: '0' }
      - { series: 'up{job="onlink", instance="c"}', values: '1' }
      - { series: 'onlink_node_info{job="onlink", instance="c", node="c"}', values: '1' }
      - { series: 'onlink_build_info{job="onlink", instance="c", version="1"}', values: '1' }
      - { series: 'process_start_time_seconds{job="onlink", instance="c"}', values: '3' }
      - { series: 'onlink_paths{job="onlink", instance="c", verdict="one_way"}', values: '20' }
      - { series: 'up{job="onlink", instance="d"}', values: '0' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="one_way"}', values: '1' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="c", peer="a", verdict="one_way"}', values: '1' }
    promql_expr_test:
      - eval_time: 0m
        expr: 'count by (verdict) (instance:onlink_worst_paths)'
        exp_samples:
          - { labels: '{verdict="self"}', value: 4 }
          - { labels: '{verdict="down"}', value: 6 }
          - { labels: '{verdict="one_way"}', value: 2 }
          - { labels: '{verdict="no_fault"}', value: 3 }
  - name: OnlinkHostError fires beside the alerts of other faults
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="b"}', values: '0x60' }
      - { series: 'onlink_tunnel_up{job="onlink", instance="a"}', values: '0x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="kernel"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="dns"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkHostError", instance="a", code="dns"}', value: 1 }
          - { labels: '{alertname="OnlinkTunnelDown", instance="a"}', value: 1 }
          - { labels: '{alertname="OnlinkAgentDown", instance="b"}', value: 1 }
  - name: OnlinkHostError is silent while an agent starts
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="starting"}', values: '1x4 stale' }
    promql_expr_test:
      - eval_time: 6m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples: []
  - name: OnlinkAgentDown fires in a mesh of two while a stranger answers, and nothing else
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '0x60' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x60' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x60' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '5x60' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x60' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k2"}', values: '1x60' }
      - { series: 'onlink_host_gone{job="onlink", instance="a", node="b"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="isolated"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 16m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="b"}', value: 1 }
  - name: OnlinkAgentDown fires alone for a host whose firewall also blocks Prometheus
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="c"}', values: '0x60' }
      - { series: 'onlink_paths{job="onlink", instance="a", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="a", peer="c", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="a", code="no_tunnel"}', values: '1x60' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="b", peer="c", verdict="one_way"}', values: '1x60' }
      - { series: 'onlink_problems{job="onlink", instance="b", code="no_tunnel"}', values: '1x60' }
    promql_expr_test:
      - eval_time: 7m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="c"}', value: 1 }
  # In the following tests, series end without a staleness marker, as with a collector on each host.
  - name: nothing fires if a host is switched off after its agent has left
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x30' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x30' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x30' }
      - { series: 'onlink_members{job="onlink", instance="a", state="alive"}', values: '1x4 0x25' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x4 0 0 0' }
      - { series: 'onlink_members{job="onlink", instance="b", state="alive"}', values: '1x4 stale' }
    promql_expr_test:
      - { eval_time: 12m, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: [] }
  - name: the last sample of a host raises no alert with a short wait
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x30' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x30' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x30' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x2' }
      - { series: 'onlink_tunnel_up{job="onlink", instance="b"}', values: '1 1 0' }
      - { series: 'onlink_members_guarded{job="onlink", instance="b"}', values: '0 0 1' }
      - { series: 'onlink_access_active{job="onlink", instance="b", mode="enforce"}', values: '1 1 0' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="b", reason="contested"}', values: '0 0 1' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="b"}', values: '10x2' }
      - { series: 'onlink_reconcile_last_success_timestamp_seconds{job="onlink", instance="b"}', values: '0+30x2' }
    promql_expr_test:
      - { eval_time: 8m, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: [] }
  - name: faults of two minutes raise no alert after their host is switched off
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x30' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x30' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x30' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="new"}', values: '1x30' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x4' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x4' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x4' }
      - { series: 'onlink_loop_lag_seconds{job="onlink", instance="b", loop="gossip"}', values: '2x4' }
      - { series: 'onlink_routes_desired{job="onlink", instance="b"}', values: '2x4' }
      - { series: 'onlink_routes_installed{job="onlink", instance="b"}', values: '0x4' }
      - { series: 'onlink_route_conflicts{job="onlink", instance="b", reason="foreign_proto"}', values: '1x4' }
      - { series: 'onlink_claims_rejected{job="onlink", instance="b", reason="malformed"}', values: '1x4' }
      - { series: 'onlink_gossip_key_file_bad{job="onlink", instance="b"}', values: '1x4' }
      - { series: 'onlink_guard_active{job="onlink", instance="b", backend="nftables"}', values: '0x4' }
      - { series: 'onlink_paths{job="onlink", instance="b", verdict="one_way"}', values: '1x4' }
      - { series: 'onlink_problems{job="onlink", instance="b", code="dns"}', values: '1x4' }
      - { series: 'onlink_host_gone{job="onlink", instance="b", node="c"}', values: '1x4' }
      - { series: 'onlink_host_without_subnet{job="onlink", instance="b", node="d"}', values: '1x4' }
      - { series: 'onlink_service_lost{job="onlink", instance="b", name="db", node="a"}', values: '1x4' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="b", peer="a", verdict="one_way"}', values: '1x4' }
      - { series: 'onlink_peer_relay{job="onlink", instance="b", peer="a", via="c"}', values: '1x4' }
      - { series: 'onlink_peer_encryption{job="onlink", instance="b", peer="a", state="blocked"}', values: '1x4' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="old"}', values: '1x4' }
    promql_expr_test:
      - { eval_time: 10m, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: [] }
  - name: faults of two minutes raise no alert after a reboot has ended them
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x30' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x30' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x30' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="a", hash="new"}', values: '1x30' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x4 _ 1x24' }
      - { series: 'onlink_problems{job="onlink", instance="b", code="dns"}', values: '1x4' }
      - { series: 'onlink_host_gone{job="onlink", instance="b", node="c"}', values: '1x4' }
      - { series: 'onlink_host_without_subnet{job="onlink", instance="b", node="d"}', values: '1x4' }
      - { series: 'onlink_service_lost{job="onlink", instance="b", name="db", node="a"}', values: '1x4' }
      - { series: 'onlink_peer_verdict{job="onlink", instance="b", peer="a", verdict="one_way"}', values: '1x4' }
      - { series: 'onlink_peer_relay{job="onlink", instance="b", peer="a", via="c"}', values: '1x4' }
      - { series: 'onlink_peer_encryption{job="onlink", instance="b", peer="a", state="blocked"}', values: '1x4' }
      - { series: 'onlink_membership_view_info{job="onlink", instance="b", hash="old"}', values: '1x4' }
    promql_expr_test:
      - { eval_time: 10m, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: [] }
  - name: OnlinkAgentDown fires without waiting for the last samples of a dead host to expire
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x30' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x30' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x30' }
      - { series: 'onlink_host_gone{job="onlink", instance="a", node="b"}', values: '_x5 1x25' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x4' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x4' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x4' }
      - { series: 'onlink_reconcile_last_success_age_seconds{job="onlink", instance="b"}', values: '10x4' }
    promql_expr_test:
      - eval_time: 9m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentDown", instance="b"}', value: 1 }
      - eval_time: 9m
        expr: 'instance:onlink_state{instance="b"}'
        exp_samples: [{ labels: 'instance:onlink_state{job="onlink", instance="b", state="down"}', value: 7 }]
  - name: OnlinkServiceDown fires without waiting for the last samples of its instance to expire
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x30' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x30' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x30' }
      - { series: 'onlink_service_lost{job="onlink", instance="a", name="db", node="b"}', values: '_x5 1x25' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x4' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x4' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x4' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '1x4' }
    promql_expr_test:
      - eval_time: 9m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkServiceDown", instance="b", name="db"}', value: 1 }
  - name: OnlinkServiceDown is silent if the last instance ends with the shutdown of a host that leaves
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x30' }
      - { series: 'onlink_node_info{job="onlink", instance="a", node="a"}', values: '1x30' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="a", index="0", fingerprint="k1"}', values: '1x30' }
      - { series: 'up{job="onlink", instance="b"}', values: '1x8' }
      - { series: 'onlink_node_info{job="onlink", instance="b", node="b"}', values: '1x8' }
      - { series: 'onlink_gossip_key_info{job="onlink", instance="b", index="0", fingerprint="k1"}', values: '1x8' }
      - { series: 'onlink_service_instances{job="onlink", instance="b", name="db"}', values: '1x4 0x3' }
    promql_expr_test:
      - { eval_time: 12m, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: [] }
  - name: OnlinkAgentsAbsent fires without waiting for the last samples to expire
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x2' }
    promql_expr_test:
      - eval_time: 13m
        expr: 'count without (job, severity, alertstate) (ALERTS{alertstate="firing"})'
        exp_samples:
          - { labels: '{alertname="OnlinkAgentsAbsent"}', value: 1 }
  - name: OnlinkReconcileStalled is silent for an agent of 0.8.0 whose clock is an hour slow
    interval: 30s
    input_series:
      - { series: 'up{job="onlink", instance="a"}', values: '1x20' }
      - { series: 'onlink_reconcile_last_success_timestamp_seconds{job="onlink", instance="a"}', values: '-3600+30x20' }
    promql_expr_test:
      - { eval_time: 8m, expr: 'count_over_time(ALERTS{alertstate="firing"}[1h])', exp_samples: [] }
