import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { addDefaults } from '@ottla/app-kit/given-settings'
import { UsageError } from '@ottla/app-kit/user-errors'
import { type BrokerConfig, type ConfigWarning, withoutZooKeeper } from '@ottla/broker'
import { MIGRATION_JOURNAL } from '@ottla/storage/format'

type Settings = ReadonlyMap<string, string>

/** A value above 1 in any of these shows that the settings belong to a cluster with several brokers. */
const REPLICA_COUNTS = [
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
  'default.replication.factor',
  'min.insync.replicas',
]

const NOT_NEEDED = 'ZooKeeper is not needed'

export const USE_A_QUORUM = `Ottla's brokers do not form a cluster through ZooKeeper.
Replace zookeeper.connect with process.roles=broker,controller, a CONTROLLER listener and controller.quorum.voters=ID@HOST:PORT,...
In containers, remove KAFKA_ZOOKEEPER_CONNECT, give each broker its own KAFKA_BROKER_ID and an empty volume, and add these
variables, with the ids and host names of all brokers:
  KAFKA_PROCESS_ROLES=broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS=1@host1:9190,2@host2:9190,3@host3:9190
If KAFKA_LISTENER_SECURITY_PROTOCOL_MAP is set, add CONTROLLER:PLAINTEXT to it. With Bitnami's variables, these names
start with KAFKA_CFG_. With fewer than three brokers, also set KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR to their number.`

export function namesZooKeeper(settings: Settings): boolean {
  const isMigrating = settings.get('zookeeper.metadata.migration.enable')?.trim().toLowerCase() === 'true'
  return Boolean(settings.get('zookeeper.connect')?.trim()) && !isMigrating
}

/** Whether the settings were written for ZooKeeper mode. With `process.roles`, Kafka ignores `zookeeper.connect`. */
export function isZooKeeperMode(settings: Settings): boolean {
  return namesZooKeeper(settings) && !settings.get('process.roles')?.trim()
}

/** Removes the ZooKeeper settings in place, and returns the warning to log. */
export function dropZooKeeper(settings: Map<string, string>): ConfigWarning {
  if (!isZooKeeperMode(settings)) {
    settings.delete('zookeeper.connect')
    return { message: NOT_NEEDED, settings: ['zookeeper.connect'] }
  }
  const { settings: translated, changes } = withoutZooKeeper(settings)
  // Without explicit listeners, the caller's default applies, which may follow advertised.listeners.
  if (!['listeners', 'port', 'host.name'].some((name) => settings.has(name))) translated.delete('listeners')
  if (translated.get('broker.id')?.trim() === '-1') translated.delete('broker.id')
  settings.clear()
  addDefaults(settings, translated)
  const reported = changes.filter((change) => settings.has('listeners') || !change.startsWith('set listeners='))
  return {
    message: `${NOT_NEEDED}; this broker runs as a cluster of one node, and no other broker joins it`,
    settings: reported,
  }
}

/**
 * Rejects ZooKeeper-mode settings that must not run as a single node. Each broker of a larger cluster would otherwise
 * accept writes as a cluster of its own.
 */
export function requireSingleNode(config: BrokerConfig, file = 'server.properties'): void {
  for (const directory of config.logDirs) {
    const meta = join(directory, 'meta.properties')
    if (existsSync(meta) && /^version\s*=\s*0\s*$/m.test(readFileSync(meta, 'latin1'))) {
      throw new UsageError(
        `${directory} has data from Kafka with ZooKeeper. Stop all brokers, keep ZooKeeper running, and convert it:\n` +
          `  ottla migrate from-zookeeper ${file} --write new.properties`,
      )
    }
    if (existsSync(join(directory, MIGRATION_JOURNAL))) {
      throw new UsageError(
        `${directory} was migrated from ZooKeeper. Start with the settings file that ottla migrate from-zookeeper wrote.`,
      )
    }
  }
  const name = REPLICA_COUNTS.find((one) => Number(config.layers.static.get(one)) > 1)
  if (name === undefined) return
  throw new UsageError(`zookeeper.connect is set, and ${name} needs several brokers, but ${USE_A_QUORUM}`)
}
