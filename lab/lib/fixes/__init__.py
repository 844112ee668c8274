"""Proves the commands that Onlink prints for firewalls, routes and sysctls.

Each case breaks a host of a running mesh, runs the printed commands unchanged, and then sends the packets of workloads.
lab/scenarios/fixes starts it.
"""
