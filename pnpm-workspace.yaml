packages:
  - packages/*
  - packages/aliases/*
  - apps/*
  - tools/*
  - examples/*

catalog:
  "@aws-sdk/client-s3": 3.1194.0
  "@biomejs/biome": 2.6.12
  "@bokuweb/zstd-wasm": 0.0.27
  "@bufbuild/cel": 0.6.2
  "@bufbuild/protobuf": 2.17.0
  "@changesets/cli": 2.31.1
  "@codemirror/autocomplete": 6.20.4
  "@codemirror/commands": 6.11.2
  "@codemirror/lang-sql": 6.10.0
  "@codemirror/language": 6.13.1
  "@codemirror/view": 6.44.5
  "@fastify/cookie": 11.1.0
  "@fastify/helmet": 13.2.0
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
  "@seriousme/openapi-schema-validator": 2.11.0
  "@types/node": ^20.19.0
  "@types/node-forge": 1.3.14
  "@types/pg": 8.23.1
  "@types/ws": 8.18.2
  "@valibot/to-json-schema": 1.8.1
  ajv: 8.21.0
  ajv-formats: 3.0.1
  arktype: 3.0.7
  avsc: 5.7.9
  aws-msk-iam-sasl-signer-js: 1.0.3
  axe-core: 4.14.1
  cli-table3: 0.6.5
  commander: 14.0.3
  csv-parse: 7.0.3
  diff: 10.0.1
  esbuild: 0.28.2
  fast-check: 4.11.1
  fastify: 5.12.10
  fzstd: 0.1.1
  github-slugger: 2.0.0
  hyparquet: 1.35.0
  hyparquet-writer: 0.17.0
  iconv-lite: 0.7.4
  ioredis: 6.2.0
  jose: 6.3.1
  jsonata: 2.3.3
  kafkajs: 2.2.4
  kafkajs-snappy: ^1.1.0
  libsql: 0.5.29
  koffi: 3.3.6
  lz4-napi: 2.10.0
  lz4-wasm-nodejs: 0.9.2
  markdown-it: 15.2.2
  minisearch: 7.2.0
  mongodb: 7.10.1
  mqtt: 5.17.0
  mysql2: 3.27.0
  node-forge: 1.6.0
  nx: 24.1.1
  pg: 8.23.1
  pino: 10.4.0
  playwright-core: 1.66.1
  preact: 11.3.0
  prom-client: 15.1.3
  quickjs-emscripten-core: 0.32.0
  randexp: 0.7.0
  reflect-metadata: 0.2.2
  re2js: 2.12.0
  rxjs: 7.8.2
  s3rver: 3.7.1
  sirv: 3.0.2
  snappy: 7.4.4
  snappy-wasm: 0.3.0
  stemmer: 2.0.1
  sucrase: 3.35.1
  turbo: 2.11.14
  typescript: 7.1.2
  uplot: 1.6.32
  valibot: 1.6.0
  vitest: 4.1.12
  wabt: 1.0.39
  ws: 8.23.4
  yaml: 2.9.1
  zod: 4.6.7

# Dependencies of Fastify, NestJS 12 and the MCP SDK. Later versions require Node 22.
overrides:
  light-my-request: 6.6.0
  file-type: 21.3.4
  "@hono/node-server": 2.1.13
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

# Build scripts run only for these packages.
onlyBuiltDependencies:
  - "@mongodb-js/zstd"
  - esbuild
  - nx
