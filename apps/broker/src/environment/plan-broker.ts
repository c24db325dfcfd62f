import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { defaultHost, type Environment, isContainer } from '@ottla/app-kit/environment'
import { addDefaults, type GivenSettings } from '@ottla/app-kit/given-settings'
import { JAAS_PROPERTY, OAUTH_URLS_PROPERTY, readSystemProperties } from '@ottla/app-kit/jvm-variables'
import { UsageError } from '@ottla/app-kit/user-errors'
import { type Logger, splitList } from '@ottla/platform'
import { parseSettings, withWarning } from '../broker-config.ts'
import { listenersOf, protocolMapOf } from '../listener-settings.ts'
import type { BrokerPlan } from '../run-broker.ts'
import { completeListeners, singleNodeDefaults } from '../single-node.ts'
import { dropZooKeeper, isZooKeeperMode, namesZooKeeper, requireSingleNode } from '../zookeeper-mode.ts'
import { addBitnamiSecurity, isBitnami } from './bitnami.ts'
import { prepareStorage } from './prepare-storage.ts'
import { readSecretFiles } from './secret-files.ts'

export interface Surroundings {
  readonly env: Environment
  readonly logger: Logger
  /** The root of the file system, for tests. */
  readonly root?: string
}

type Settings = Map<string, string>

const QUORUM_SETTINGS = ['controller.quorum.voters', 'controller.quorum.bootstrap.servers']

/** Completes the settings with the same defaults as the start scripts of the Kafka Docker images. */
export function planBroker(given: GivenSettings, { env, logger, root = '/' }: Surroundings): BrokerPlan {
  const settings = new Map(given.entries)
  const wasZooKeeperMode = isZooKeeperMode(settings)
  const warning = namesZooKeeper(settings) ? dropZooKeeper(settings) : undefined
  const needsDefaults = given.file === undefined || wasZooKeeperMode
  requireQuorum(settings, given.file)
  const ofConfluent = Object.keys(env).filter((name) => name.startsWith('CONFLUENT_'))
  if (ofConfluent.length > 0) logger.info({ variables: ofConfluent }, 'variables of Confluent Server are ignored')
  const defaults = new Map(needsDefaults ? nodeDefaults(settings, env) : [])
  addDefaults(settings, defaults)
  const advertised = settings.get('advertised.listeners')
  const everywhere = advertised?.replace(/:\/\/(\[[^\]]*\]|[^:,]*):/g, '://0.0.0.0:')
  if (needsDefaults) {
    if (!settings.has('listeners') && advertised === undefined) addLocalListener(settings, env)
    completeListeners(settings, everywhere ?? `PLAINTEXT://${isContainer(env) ? '' : defaultHost(env)}:9092`)
  } else if (everywhere !== undefined) addDefaults(settings, [['listeners', everywhere]])
  const logDirectory = settings.has('log.dir') ? undefined : defaultLogDirectory(given, env, root)
  if (logDirectory !== undefined) addDefaults(settings, [['log.dirs', logDirectory]])
  fixListenerPrefixes(settings)
  addDefaults(settings, readSecretFiles(env, root))
  addDefaults(
    settings,
    [...readSystemProperties(env)].filter(([name]) => [JAAS_PROPERTY, OAUTH_URLS_PROPERTY].includes(name)),
  )
  const users = isBitnami(env) ? addBitnamiSecurity(settings, env, root) : []
  const parsed = parseSettings(settings, (name) => defaults.has(name) && !given.entries.has(name))
  if (wasZooKeeperMode && parsed.config !== undefined) requireSingleNode(parsed.config, given.file)
  return {
    loaded: { ...given, parsed: withWarning(parsed, warning), wasZooKeeperMode },
    prepareStorage: (config, platform) => prepareStorage({ config, platform, env, users }),
  }
}

/**
 * Requires a controller quorum setting. Without this check, each node of a cluster with a misspelt quorum setting would
 * accept writes as a cluster of its own.
 */
function requireQuorum(settings: Settings, file: string | undefined): void {
  if (QUORUM_SETTINGS.some((name) => settings.get(name)?.trim())) return
  const misspelt = [...settings.keys()].find(
    (name) => /^controllers?\.quorum\.(vot|boot)/.test(name) && !QUORUM_SETTINGS.includes(name),
  )
  if (misspelt === undefined && (file !== undefined || !settings.has('process.roles'))) return
  const cause = misspelt === undefined ? 'process.roles is set' : `${misspelt} is not a setting`
  throw new UsageError(
    `${cause}, but no controller quorum is configured. Set ${QUORUM_SETTINGS.join(' or ')}, for example KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:9093.`,
  )
}

/**
 * Returns single-node defaults if neither roles nor a quorum are set. Other nodes keep Kafka's defaults, which
 * replicate internal topics.
 */
function nodeDefaults(settings: Settings, env: Environment): [string, string][] {
  const isAlone = !['process.roles', ...QUORUM_SETTINGS].some((name) => settings.has(name))
  // Bitnami's image starts from Kafka's sample server.properties, which sets every replication factor to 1.
  if (isAlone || isBitnami(env)) {
    return singleNodeDefaults(settings).filter(([name]) => isAlone || (name !== 'node.id' && name !== 'process.roles'))
  }
  return [['controller.listener.names', 'CONTROLLER']]
}

/**
 * Advertises localhost, so that `docker run -p 9092:9092` without variables serves clients on the host, as with
 * apache/kafka.
 */
function addLocalListener(settings: Settings, env: Environment): void {
  const isAlone =
    splitList(settings.get('controller.quorum.voters')).length <= 1 &&
    splitList(settings.get('process.roles')).length === 2
  if (isAlone && isContainer(env) && !isBitnami(env)) settings.set('advertised.listeners', 'PLAINTEXT://localhost:9092')
}

function defaultLogDirectory({ file }: GivenSettings, env: Environment, root: string): string | undefined {
  if (isBitnami(env) && existsSync(join(root, 'bitnami'))) return join(root, 'bitnami/kafka/data')
  if (!isContainer(env)) return file === undefined ? resolve('data') : undefined
  // The default directories of apache/kafka exist in this container only if a volume is mounted there.
  const mounted = ['tmp/kraft-combined-logs', 'tmp/kafka-logs'].find((path) => existsSync(join(root, path)))
  return join(root, mounted ?? 'var/lib/kafka/data')
}

/**
 * Normalizes listener and mechanism names in settings that came from environment variables.
 * `KAFKA_LISTENER_NAME_SASL_SSL_SCRAM_SHA_256_...` commonly means the listener `SASL_SSL` and the mechanism
 * `SCRAM-SHA-256`, and Confluent has documented `__` as both `_` and `-`. These settings secure listeners, so every
 * spelling must take effect.
 */
function fixListenerPrefixes(settings: Settings): void {
  const names = [...listenersOf(settings).map(({ name }) => name), ...protocolMapOf(settings).keys()]
  const prefixes = names.map((name) => `listener.name.${name.toLowerCase()}.`).sort((a, b) => b.length - a.length)
  const dotted = (text: string) => text.replace(/[_-]/g, '.')
  const inUse = listenersOf(settings).map(({ name }) => `listener.name.${name.toLowerCase()}.`)
  for (const [name, value] of [...settings]) {
    const prefix =
      inUse.find((one) => name.startsWith(one)) ?? prefixes.find((one) => dotted(name).startsWith(dotted(one)))
    if (prefix === undefined) continue
    const fixed = prefix + name.slice(prefix.length).replace(/^scram[._-]sha[._-](\d+)\./, 'scram-sha-$1.')
    if (fixed === name) continue
    settings.delete(name)
    settings.set(fixed, value)
  }
}
