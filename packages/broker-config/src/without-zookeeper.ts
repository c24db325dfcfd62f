import type { SettingTexts } from '@ottla/platform/config'
import { formatListener } from './listeners.ts'
import { STANDARD_AUTHORIZER } from './settings/authorization.ts'

/** The settings that have a meaning only with ZooKeeper. */
const OBSOLETE =
  /^(zookeeper\..*|password\.encoder\..*|broker\.id\.generation\.enable|reserved\.broker\.max\.id|inter\.broker\.protocol\.version|log\.message\.format\.version|control\.plane\.listener\.name)$/

const ZOOKEEPER_AUTHORIZERS = ['kafka.security.authorizer.AclAuthorizer', 'kafka.security.auth.SimpleAclAuthorizer']
const NO_LIMIT = '9223372036854775807'

/**
 * Translates the settings of a Kafka broker in ZooKeeper mode, so that a KRaft broker behaves the same. The caller adds
 * the roles and the quorum. `changes` describes each change without values that could be secret.
 */
export function withoutZooKeeper(given: SettingTexts): { settings: Map<string, string>; changes: string[] } {
  const settings = new Map(given)
  const removed = [...settings.keys()].filter((name) => OBSOLETE.test(name))
  for (const name of removed) settings.delete(name)
  const changes = removed.length > 0 ? [`removed ${removed.join(', ')}`] : []
  const set = (name: string, value: string) => {
    settings.set(name, value)
    changes.push(`set ${name}=${value}`)
  }
  const take = (name: string) => {
    const value = settings.get(name)?.trim()
    if (settings.delete(name)) changes.push(`removed ${name}`)
    return value || undefined
  }

  // Before Kafka 3.0, these four settings could describe a single plaintext listener.
  const [host, port = '9092'] = [take('host.name'), take('port')]
  const [advertisedHost, advertisedPort] = [take('advertised.host.name'), take('advertised.port')]
  const plaintext = (at = '', on = port) => formatListener({ name: 'PLAINTEXT', host: at, port: Number(on) })
  if (!settings.get('listeners')?.trim()) set('listeners', plaintext(host))
  if (!settings.has('advertised.listeners') && (advertisedHost ?? advertisedPort) !== undefined) {
    set('advertised.listeners', plaintext(advertisedHost ?? host, advertisedPort))
  }
  if (ZOOKEEPER_AUTHORIZERS.includes(settings.get('authorizer.class.name')?.trim() ?? '')) {
    set('authorizer.class.name', STANDARD_AUTHORIZER)
  }
  // Kafka 4 replaced one limit on timestamps with two, and rejects those more than an hour in the future by default.
  const difference = take('log.message.timestamp.difference.max.ms')
  if (difference !== undefined && !settings.has('log.message.timestamp.before.max.ms'))
    set('log.message.timestamp.before.max.ms', difference)
  if (!settings.has('log.message.timestamp.after.max.ms'))
    set('log.message.timestamp.after.max.ms', difference ?? NO_LIMIT)
  return { settings, changes }
}
