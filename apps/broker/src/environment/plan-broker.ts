import { defaultHost, type Environment, isContainer } from '@ottla/app-kit/environment'
import { addDefaults, type GivenSettings } from '@ottla/app-kit/given-settings'
import { JAAS_PROPERTY, OAUTH_URLS_PROPERTY, readSystemProperties } from '@ottla/app-kit/jvm-variables'
import { UsageError } from '@ottla/app-kit/user-errors'
import { withoutZooKeeper } from '@ottla/broker'
import { splitList } from '@ottla/platform'
import { parseSettings, withWarning } from '../broker-config.ts'
import { listenersOf, protocolMapOf } from '../listener-settings.ts'
import type { BrokerPlan } from '../run-broker.ts'
import { completeListeners, namesQuorum, QUORUM_SETTINGS, singleNodeDefaults } from '../single-node.ts'
import { dropZooKeeper, isZooKeeperMode, namesZooKeeper, requireSingleNode } from '../zookeeper-mode.ts'
import { addBitnamiSecurity, isBitnami } from './bitnami.ts'
import { createDeclaredTopics, readDeclaredTopics } from './declared-topics.ts'
import { chooseLogDirectory, readStoredNodeId } from './log-directory.ts'
import { prepareStorage } from './prepare-storage.ts'
import { formatReadyLines } from './replaced-images.ts'
import { readSecretFiles } from './secret-files.ts'
import type { Surroundings } from './surroundings.ts'
import { addUnprefixedVariables } from './unprefixed-variables.ts'

type Settings = Map<string, string>

/** Completes the settings with the same defaults as the start scripts of the Kafka Docker images. */
export function planBroker(
  given: GivenSettings,
  surroundings: Surroundings,
): BrokerPlan & { readonly settings: ReadonlyMap<string, string> } {
  const { env, logger, root = '/' } = surroundings
  const entries = new Map(given.entries)
  if (isContainer(env) && given.file === undefined) addUnprefixedVariables(entries, surroundings)
  const settings = new Map(entries)
  const wasZooKeeperMode = isZooKeeperMode(settings)
  // advertised.port is a published port, behind which the broker still listens on 9092.
  if (wasZooKeeperMode && settings.has('advertised.port') && !settings.has('advertised.listeners'))
    addDefaults(settings, [['port', '9092']])
  const warning = namesZooKeeper(settings) ? dropZooKeeper(settings) : undefined
  const needsDefaults = given.file === undefined || wasZooKeeperMode
  requireQuorum(settings, given.file)
  const ofConfluent = Object.keys(env).filter((name) => name.startsWith('CONFLUENT_'))
  if (ofConfluent.length > 0) logger.info({ variables: ofConfluent }, 'variables of Confluent Server are ignored')
  const defaults = new Map(needsDefaults ? nodeDefaults(settings, env) : [])
  addDefaults(settings, defaults)
  if (needsDefaults && isContainer(env)) translateHostAndPort(settings)
  const advertised = settings.get('advertised.listeners')
  const everywhere = advertised?.replace(/:\/\/(\[[^\]]*\]|[^:,]*):/g, '://0.0.0.0:')
  if (needsDefaults) {
    if (!settings.has('listeners') && advertised === undefined) addLocalListener(settings, env)
    completeListeners(settings, everywhere ?? `PLAINTEXT://${isContainer(env) ? '' : defaultHost(env)}:9092`)
  } else if (everywhere !== undefined) addDefaults(settings, [['listeners', everywhere]])
  addLogDirectory(settings, given, surroundings)
  fixListenerPrefixes(settings)
  addDefaults(settings, readSecretFiles(env, root))
  addDefaults(
    settings,
    [...readSystemProperties(env)].filter(([name]) => [JAAS_PROPERTY, OAUTH_URLS_PROPERTY].includes(name)),
  )
  const users = isBitnami(env) ? addBitnamiSecurity(settings, env, root) : []
  const parsed = parseSettings(settings, (name) => defaults.has(name) && !given.entries.has(name))
  if (wasZooKeeperMode && parsed.config !== undefined) requireSingleNode(parsed.config, given.file)
  const topics = readDeclaredTopics(env, logger)
  return {
    settings,
    loaded: { ...given, entries, parsed: withWarning(parsed, warning), wasZooKeeperMode },
    prepareStorage: (config, platform) => prepareStorage({ config, platform, env, users }),
    async finishStart(broker, platform, signal) {
      if (broker.listeners.length > 0) await createDeclaredTopics(topics, broker, platform, signal)
      return isContainer(env) ? formatReadyLines(broker.nodeId).map((line) => `for tools     ${line}`) : []
    },
  }
}

/**
 * Requires a controller quorum setting. Without this check, each node of a cluster with a misspelt quorum setting would
 * accept writes as a cluster of its own.
 */
function requireQuorum(settings: Settings, file: string | undefined): void {
  if (namesQuorum(settings)) return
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

/** Keeps `advertised.host.name` and its kin working in a compose file that has moved from ZooKeeper to a quorum. */
function translateHostAndPort(settings: Settings): void {
  const names = ['host.name', 'port', 'advertised.host.name', 'advertised.port']
  if (!settings.has('advertised.host.name') && !settings.has('advertised.port')) return
  if (settings.has('advertised.listeners') || !splitList(settings.get('process.roles')).includes('broker')) return
  const translated = withoutZooKeeper(settings).settings
  if (!listenersOf(translated).some(({ name }) => name === 'PLAINTEXT')) return
  for (const name of ['listeners', 'advertised.listeners']) {
    if (translated.has(name)) settings.set(name, translated.get(name)!)
  }
  for (const name of names) settings.delete(name)
}

function addLogDirectory(settings: Settings, given: GivenSettings, surroundings: Surroundings): void {
  const nodeId = (settings.get('node.id') ?? settings.get('broker.id') ?? '1').trim()
  const named = splitList(settings.get('log.dirs') ?? settings.get('log.dir'))[0]
  const directory = named ?? chooseLogDirectory(nodeId, given.file !== undefined, surroundings)
  if (directory === undefined) return
  if (named === undefined) addDefaults(settings, [['log.dirs', directory]])
  // Up to 0.5.0, a single node ignored an id in an unprefixed variable, so its data belongs to node 1.
  const isUnprefixed = settings.has('broker.id') && !given.entries.has('broker.id')
  if (isUnprefixed && nodeId !== '1' && !namesQuorum(settings) && readStoredNodeId(directory) === '1') {
    surroundings.logger.warn({ ignoredId: nodeId, directory }, 'the broker keeps node id 1, to which its data belongs')
    settings.set('broker.id', '1')
  }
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
