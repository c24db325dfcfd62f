import { detectingConverter } from '@ottla/connect'
import { fileStreamSink, fileStreamSource } from '@ottla/connect/worker'
import { databasePlugins } from '@ottla/connect-databases/internal/plugins'
import { mirrorConnectors } from '@ottla/connect-mirror'
import * as connectors from '@ottla/connectors'
import { icebergSink } from '@ottla/tables'

/** The built-in connectors and transforms. Each loads its drivers only when it runs. */
export const builtInPlugins = [
  // Databases
  ...databasePlugins,
  // Text files
  fileStreamSource,
  fileStreamSink,
  // MirrorMaker 2
  ...mirrorConnectors,
  // Iceberg tables
  icebergSink,
  detectingConverter,
  // Directories, S3, HTTP, Redis, Elasticsearch and generated data
  ...Object.values(connectors),
] as const
