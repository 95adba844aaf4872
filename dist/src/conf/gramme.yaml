# One node. Every setting, its default and its range: docs/reference/configuration.md, or `gramme config print`.
# Defaults < this file < GRAMME_SECTION_KEY in the environment < --section.key VALUE.
cluster:
  name: gramme
  # Peer addresses of the founders, the same list on all nodes.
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
  # Copies of each key; fixed when the cluster is founded.
  n: 1
