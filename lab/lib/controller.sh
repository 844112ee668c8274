# shellcheck shell=bash
# Ansible's controller for the hosts of systemd.sh. Ansible forks for each task, which is very slow in User-Mode Linux. So the controller
# runs on this machine's kernel, in a network namespace whose only link leads to R. To be sourced after scenario.sh.

CONTROLLER=198.51.100.200
# SSH would wait on its old connection to a dead host. Another name here gives new connections.
CONNECTIONS=first

# run_with_controller ARGUMENT...: like "run_on systemd".
run_with_controller() {
  run_on host "$@"
  [[ ${LAB_PHASE:-} != inside ]] || return 0
  add_netns controller
  ip_on controller 'link set lo up' 'tuntap add tap0 mode tap' 'link set tap0 up' "address add $CONTROLLER/24 dev tap0" \
    'route add 203.0.113.0/24 via 198.51.100.1'
  start_on controller env -C "$LAB_RUN" socat TCP-LISTEN:2222,fork "EXEC:$LAB/lib/controller-play,nofork"
  LAB_ARGUMENTS=vec0:transport=tap,ifname=tap0 must "all claims on the hosts are true" on controller "$LAB/run" --systemd "$SCRIPT" "$@"
  exit
}

# After begin, with the networks of use_public_network.
connect_controller() {
  ip link set vec0 netns "$(netns r)"
  on r ip link set vec0 master public up
}

# ask_controller OPTION...: runs the example playbook with the files inventory.yml, id and known_hosts of LAB_RUN.
# Prints its output, and returns its status.
ask_controller() {
  local answer
  # shellcheck disable=SC2016 # expanded by the inner shell
  answer=$(on r bash -c 'exec 3<>"/dev/tcp/$0/2222" && echo "$@" >&3 && cat <&3' "$CONTROLLER" \
    "$(tar -C "$LAB_RUN" -cz inventory.yml id known_hosts | base64 -w 0)" "$CONNECTIONS" "$@") || die "the controller does not answer"
  say "$answer"
  [[ ${answer: -20} =~ status=([0-9]+)$ ]] || die "the controller's answer is incomplete"
  return "${BASH_REMATCH[1]}"
}
