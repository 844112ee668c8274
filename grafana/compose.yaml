# Prometheus on http://127.0.0.1:9090 and Grafana on http://127.0.0.1:3000, for the directory that "onlink monitoring" writes.
# From another machine: ssh -L 3000:127.0.0.1:3000 -L 9090:127.0.0.1:9090 THIS-HOST
services:
  prometheus:
    image: docker.io/prom/prometheus:v3.13.5
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --web.listen-address=127.0.0.1:9090
      - --web.external-url=http://127.0.0.1:9090
      # Alerts and panels link to the runbooks below /user.
      - --web.user-assets=/runbooks
    network_mode: host
    volumes:
      - ./prometheus:/etc/prometheus:ro,z
      - ./runbooks:/runbooks:ro,z
      - prometheus:/prometheus
    restart: always
  grafana:
    image: docker.io/grafana/grafana:13.4.0
    environment:
      GF_SERVER_HTTP_ADDR: 127.0.0.1
      # Every local user can look, and there is no account with a default password.
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      # Without this, a new container downloads plugins, whose versions the tag does not pin.
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
      # Grafana sends no usage reports, and asks its maker for neither updates nor news.
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_NEWS_NEWS_FEED_ENABLED: "false"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/onlink/onlink-mesh.json
    network_mode: host
    volumes:
      - ./grafana/provisioning/datasources:/etc/grafana/provisioning/datasources:ro,z
      - ./grafana/provisioning/dashboards:/etc/grafana/provisioning/dashboards:ro,z
      - ./grafana/dashboards:/var/lib/grafana/dashboards/onlink:ro,z
    restart: always

volumes:
  prometheus:
    # The data stays the same whatever the project is called.
    name: onlink-monitoring_prometheus
