"""The tester behind lab/worlds.

world      the dimensions; a new one is a field of World
model      the mesh as the documentation describes it, without a kernel
events     what can happen; a new event is a class
choice     from a seed, a name or words to a plan
system     namespaces, commands and waits
network    the underlay and its taps
firewalls  the hosts' own rules
saved      a firewall that is saved and loaded again
host       one host with its agent and its container
traffic    pings and TCP connections
mesh       all of these together
readable   who has sent a readable packet to whom, and whether it may
checks     the promises; a new one is a function with @check
claims     what a fixed world expects of one event
trial      runs the events and applies the checks
"""
