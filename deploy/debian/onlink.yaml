# Settings of this host's Onlink agent. 'onlink init' and 'onlink join' write this file.
# To write it by hand, see /usr/share/doc/onlink/examples/onlink.yaml.
