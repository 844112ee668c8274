# Alertmanager for one webhook; "onlink monitoring --webhook URL" puts in that URL.
route:
  receiver: webhook
  # One notification lists all alerts of a mesh, such as those of both ends of a broken path.
  group_by: [job]
  group_wait: 30s
  group_interval: 1m
  repeat_interval: 12h
  routes:
    - matchers: [severity="info"]
      receiver: nobody
receivers:
  - name: nobody
  - name: webhook
    webhook_configs:
      - url: https://hooks.example/onlink
