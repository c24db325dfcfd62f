import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type Environment, readVariables } from '@ottla/app-kit/environment'
import { type GivenSettings, mergeSettings } from '@ottla/app-kit/given-settings'
import type { ServerArguments } from '@ottla/app-kit/server-arguments'
import { BITNAMI_VARIABLE, bitnamiConfigFolders, isBitnami } from './bitnami.ts'
import { SECRET_FILE_VARIABLE } from './secret-files.ts'

/** Variables with the prefix `KAFKA_` that belong to another program or to an image, and not to `server.properties`. */
const OTHER_VARIABLE = /^KAFKA_(CFG_.*|REST_.*|VERSION|HOME|CLUSTER_ID|BROKER|CREATE_TOPICS(_SEPARATOR)?)$/
const excluded = new RegExp(
  [OTHER_VARIABLE, BITNAMI_VARIABLE, SECRET_FILE_VARIABLE].map(({ source }) => source).join('|'),
)

/**
 * Reads the settings from the file, the environment and the overrides. Without a file argument, uses a
 * `server.properties` mounted at one of the Kafka images' paths. `root` is for tests.
 */
export function readBrokerSettings(
  { file, overrides }: Pick<ServerArguments, 'file' | 'overrides'>,
  env: Environment,
  root = '/',
): GivenSettings {
  const folders = ['mnt/shared/config', ...(isBitnami(env) || env.OTTLA_CONTAINER ? bitnamiConfigFolders(env) : [])]
  const mounted = folders.map((folder) => join(root, folder, 'server.properties')).find((path) => existsSync(path))
  const variables = new Map([...readVariables(env, 'KAFKA_', excluded), ...readVariables(env, 'KAFKA_CFG_')])
  // Docker Compose files that are shared between roles or modes set these variables to an empty string, which is
  // treated as unset.
  for (const name of ['listeners', 'advertised.listeners', 'zookeeper.connect']) {
    if (variables.get(name) === '') variables.delete(name)
  }
  return mergeSettings({ file: file ?? mounted, overrides }, variables, env)
}
