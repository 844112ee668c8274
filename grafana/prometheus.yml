# Prometheus for one mesh. It gets the hosts from the agent below; "onlink monitoring" puts in that agent's address.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [onlink.rules.yml]
scrape_configs:
  - job_name: onlink
    http_sd_configs:
      - url: http://172.16.0.1:5115/targets
        refresh_interval: 15s
