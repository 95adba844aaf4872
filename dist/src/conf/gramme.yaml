# A single node. For all settings, defaults and ranges, see docs/reference/configuration.md or run `gramme config
# print`.
# Precedence: defaults < this file < GRAMME_SECTION_KEY in the environment < --section.key VALUE.
cluster:
  name: gramme
  # Peer addresses of the initial members. Use the same list on all nodes.
  seeds: ["127.0.0.1:7072"]
node:
  name: n1
  zone: a
  dataDir: ./data
listen:
  data: "127.0.0.1:7070"
  admin: "127.0.0.1:7071"
  peer: "127.0.0.1:7072"
replication:
  # Replicas per key. Cannot be changed after the cluster is bootstrapped.
  n: 1
