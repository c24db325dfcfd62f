queues:
  reports:
    attempts: 3
    config: { retention.ms: 90d } # longer than any delay or backlog
