# Alertmanager for one webhook; "onlink monitoring --webhook URL" puts in that URL.
route:
  receiver: webhook
  # One notification lists all alerts of one kind, such as those of both ends of a broken path.
  group_by: [job, alertname]
  group_wait: 30s
  group_interval: 1m
  repeat_interval: 12h
  routes:
    - matchers: [severity="info"]
      receiver: nobody
inhibit_rules:
  # A host that dies with the last instance of a service is one fault.
  - source_matchers: [alertname="OnlinkAgentDown"]
    target_matchers: [alertname="OnlinkServiceDown"]
    equal: [job, instance]
receivers:
  - name: nobody
  - name: webhook
    webhook_configs:
      - url: https://hooks.example/onlink
