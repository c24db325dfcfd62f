# Separate roles, with racks and node ports.
image: { repository: ottla }
mode: separate
rack: { enabled: true }
external: { enabled: true }
serviceMonitor: { enabled: true, labels: { release: prometheus } }
config: { log.retention.ms: 604800000, num.partitions: 3 }
