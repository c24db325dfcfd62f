# TLS, SCRAM, load balancers and all companions. The fourth broker is not a controller.
image: { repository: ottla }
brokers: { replicas: 4 }
tls: { secretName: certificate }
sasl: { secretName: users, superUsers: [admin, schema-registry, connect] }
external:
  enabled: true
  type: LoadBalancer
  host: kafka-%{ordinal}.example.com
  annotations: { external-dns.alpha.kubernetes.io/hostname: "kafka-%{ordinal}.example.com" }
schemaRegistry: { enabled: true, replicas: 1 }
connect: { enabled: true, replicas: 1 }
restProxy: { enabled: true }
console: { enabled: true }
