# Runs the agent in a container that changes the routes of this host. Before the first start:
#
#   podman load -i onlink-0.9.0-image-amd64.tar       (or: docker load)
#   systemctl enable podman-restart                   (starts the container at boot; Docker does that itself)
#
# The settings are those of /etc/onlink on this host. For commands: podman exec onlink onlink status
services:
  onlink:
    container_name: onlink
    image: localhost/onlink:0.9.0
    command: agent
    network_mode: host
    cap_drop: [ALL]
    # The setting fast-path also needs BPF.
    cap_add: [NET_ADMIN]
    read_only: true
    volumes:
      - /etc/onlink:/etc/onlink:ro
      - state:/var/lib/onlink
      # For forwarding and the sysctls of the bridge: /proc/sys is read-only in a container.
      - /proc/sys/net:/host/proc/sys/net
    tmpfs: /run/onlink
    restart: always
    # Without this line, Podman 4 kills a container that Compose has created as soon as it is stopped.
    stop_grace_period: 15s
    mem_limit: 384m

volumes:
  state:
