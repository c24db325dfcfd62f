packages:
  - packages/*
  - packages/aliases/*
  - apps/*
  - tools/*
  - examples/*

catalog:
  "@aws-sdk/client-s3": 3.1204.0
  "@biomejs/biome": 2.6.13
  "@bufbuild/cel": 0.6.2
  "@bufbuild/protobuf": 2.17.0
  "@changesets/cli": 3.2.0
  "@codemirror/autocomplete": 6.20.4
  "@codemirror/commands": 6.11.2
  "@codemirror/lang-sql": 6.10.0
  "@codemirror/language": 6.13.2
  "@codemirror/view": 6.45.0
  "@fastify/cookie": 11.1.6
  "@fastify/helmet": 13.2.1
  "@jitl/quickjs-singlefile-mjs-release-sync": 0.32.0
  "@lezer/highlight": 1.2.5
  "@modelcontextprotocol/sdk": 1.32.3
  "@mongodb-js/zstd": 1.2.2
  "@nestjs/common": 11.2.14
  "@nestjs/core": 11.2.14
  "@nestjs/microservices": 11.2.12
  "@noble/ciphers": 2.5.0
  "@node-rs/crc32": 1.10.8
  "@opentelemetry/api": 1.10.0
  "@opentelemetry/sdk-trace-node": 2.12.2
  "@seriousme/openapi-schema-validator": 2.12.0
  "@types/node": ^26.6.0
  "@types/node-forge": 1.3.14
  "@types/pg": 8.23.1
  "@types/ws": 8.18.2
  "@valibot/to-json-schema": 1.8.1
  ajv: 8.21.0
  ajv-formats: 3.0.1
  arktype: 3.0.11
  avsc: 5.7.9
  aws-msk-iam-sasl-signer-js: 1.0.3
  axe-core: 4.14.2
  cli-table3: 0.6.5
  commander: 15.1.0
  csv-parse: 7.0.3
  diff: 10.0.1
  esbuild: 0.28.2
  fast-check: 5.0.1
  fastify: 5.12.13
  fzstd: 0.1.1
  github-slugger: 2.0.0
  hyparquet: 1.35.6
  hyparquet-writer: 0.17.0
  iconv-lite: 0.7.4
  ioredis: 6.2.0
  jose: 6.3.3
  jsonata: 2.3.4
  kafkajs: 2.2.4
  kafkajs-snappy: ^1.1.0
  libsql: 0.5.29
  koffi: 3.5.1
  lz4-napi: 2.10.0
  lz4-wasm-nodejs: 0.9.2
  markdown-it: 15.3.0
  minisearch: 7.3.1
  mongodb: 8.0.0
  mqtt: 5.18.1
  mysql2: 3.27.0
  node-forge: 2.0.1
  nx: 24.2.1
  pg: 8.23.1
  pino: 10.4.0
  playwright-core: 1.66.1
  preact: 11.3.1
  prom-client: 15.1.3
  quickjs-emscripten-core: 0.32.0
  randexp: 0.7.0
  reflect-metadata: 0.2.2
  re2js: 2.14.0
  rxjs: 7.8.2
  s3rver: 3.7.1
  sirv: 3.0.2
  snappy: 7.4.4
  snappy-wasm: 0.3.0
  stemmer: 2.0.1
  sucrase: 3.35.1
  turbo: 2.11.20
  typescript: 7.1.2
  uplot: 1.6.32
  valibot: 1.6.0
  vitest: 5.1.2
  wabt: 1.0.39
  ws: 8.23.4
  yaml: 2.9.1
  zod: 4.7.4

# The MongoDB driver asks for a later version, whose install script downloads a binary from outside the npm registry.
overrides:
  "@mongodb-js/zstd": 1.2.2

# Hoist the development tools of tools/workspace so that every package can use them. They are not root dependencies,
# because npm would then download them whenever it installs the CLI from the repository.
publicHoistPattern:
  - "@biomejs/biome"
  - "@changesets/cli"
  - "@types/node"
  - esbuild
  - fast-check
  - nx
  - turbo
  - typescript
  - vitest

# Whether a package's build script runs. An install fails for a package with a script that is not listed.
allowBuilds:
  "@mongodb-js/zstd": true
  esbuild: true
  kerberos: false
  koffi: false
  nx: true

engineStrict: true

# Some packages ship instructions for editors, and each install would ask for their approval.
skills:
  dirs: []
