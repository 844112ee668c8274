# For /etc/grafana/provisioning/datasources/. Leave it out where Grafana has a Prometheus already: the dashboards let you
# choose any.
apiVersion: 1
datasources:
  - name: Prometheus
    type: prometheus
    access: proxy
    url: http://127.0.0.1:9090
    isDefault: true
    jsonData:
      httpMethod: POST
      # As often as Prometheus scrapes; Grafana derives $__rate_interval from it.
      timeInterval: 15s
