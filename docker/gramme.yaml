# Configuration for one node in a container. Override it with GRAMME_SECTION_KEY environment variables, or mount your
# own file in its place.
# For all settings, see docs/reference/configuration.md or run `gramme config print`.
cluster:
  seeds: ["127.0.0.1:7072"]
node:
  dataDir: /var/lib/gramme
listen:
  data: "0.0.0.0:7070"
  admin: "0.0.0.0:7071"
  peer: "127.0.0.1:7072"
  advertise: 127.0.0.1
