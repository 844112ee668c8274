# "onlink monitoring --webhook URL" adds this service and its volume to compose.yaml.
services:
  alertmanager:
    image: docker.io/prom/alertmanager:v0.33.1
    command:
      - --config.file=/etc/alertmanager/alertmanager.yml
      - --storage.path=/alertmanager
      - --web.listen-address=127.0.0.1:9093
      - --web.external-url=http://127.0.0.1:9093
      # Without this, Alertmanager listens for its peers at all addresses of the host.
      - --cluster.listen-address=
    network_mode: host
    volumes:
      # The file has the webhook's URL, so only its owner may enter the directory around it.
      - ./alertmanager/alertmanager.yml:/etc/alertmanager/alertmanager.yml:ro,z
      - alertmanager:/alertmanager
    restart: always

volumes:
  # The silences must outlast the container.
  alertmanager:
    name: onlink-monitoring_alertmanager
