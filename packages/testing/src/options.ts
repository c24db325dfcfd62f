import type { NewAcl } from '@ottla/client'
import type { LogLevel } from '@ottla/platform'
import { type Duration, millisecondsOf } from './duration.ts'
import { LEVELS } from './machine/log-book.ts'

/** Settings under Kafka's names. */
export type Settings = Readonly<Record<string, string | number | boolean>>

/** The options with which a test topic is created. */
export interface TopicOptions {
  /** The partition count. The default is the broker's `num.partitions`, which is 1. */
  readonly partitions?: number
  /** The number of replicas of each partition. */
  readonly replicationFactor?: number
  /** Topic settings, such as `{ 'cleanup.policy': 'compact' }`. */
  readonly settings?: Settings
}

/**
 * An ACL in the form of `@ottla/client`. The permission defaults to `allow`, and a principal without a type is a user.
 */
export type TestAcl = Omit<NewAcl, 'permission'> & {
  /** Whether the rule allows or denies the operation. Default: `allow`. */
  readonly permission?: 'allow' | 'deny'
}

/** Options of `startBroker`. */
export interface BrokerOptions {
  /** Topics to create at the start: names, or names with a partition count or options. */
  readonly topics?: readonly string[] | Readonly<Record<string, number | TopicOptions>>
  /** Broker settings, such as `{ 'auto.create.topics.enable': false }`. */
  readonly settings?: Settings
  /** A directory in which the data is kept across starts. By default the data is in memory. */
  readonly directory?: string
  /** The port of the first broker; other brokers use the following ports. By default the OS picks free ports. */
  readonly port?: number
  /** The address to listen on; `127.0.0.1` by default. */
  readonly host?: string
  /** The host that is advertised to clients, if it differs from `host`. Clients in containers need it. */
  readonly advertisedHost?: string
  /**
   * Requires TLS, and with `'mutual'` also a client certificate. `kafka.certificates()` returns the CA and client
   * certificates.
   */
  readonly tls?: boolean | 'mutual'
  /** Passwords by user name. Clients must authenticate as one of these users, with PLAIN or SCRAM. */
  readonly users?: Readonly<Record<string, string>>
  /** Enables authorization, so that clients may do only what these ACLs allow. */
  readonly acls?: readonly TestAcl[]
  /** Prints the brokers' log from this level up to standard error. Nothing is printed by default. */
  readonly log?: LogLevel
  /** How long expectations wait. The default of 4 s is below the test timeout of jest and vitest. */
  readonly timeout?: Duration
}

/** Options of `startCluster`. */
export interface ClusterOptions extends BrokerOptions {
  /** The number of brokers. Default: 3. */
  readonly brokers?: number
}

export const BROKERS_MAX = 100
const NAMES = [
  'topics',
  'settings',
  'directory',
  'port',
  'host',
  'advertisedHost',
  'log',
  'timeout',
  'brokers',
  'tls',
  'users',
  'acls',
]

/** Rejects unknown option names, since plain JavaScript has no compiler to catch typos. */
export function checkNames(what: string, options: object, known: readonly string[]): void {
  const unknown = Object.keys(options).find((name) => !known.includes(name))
  if (unknown !== undefined) throw new TypeError(`${what} has no '${unknown}'; it takes ${known.join(', ')}`)
}

export function checkOptions(options: ClusterOptions, more: readonly string[]): void {
  checkNames('the options object', options, [...NAMES, ...more])
  const { brokers = 1, port = 0, log, timeout, host, advertisedHost } = options
  checkRange('brokers', brokers, 1, BROKERS_MAX)
  checkRange('port', port, 0, 65_536 - brokers)
  if (log !== undefined && !LEVELS.includes(log)) throw new TypeError(`log must be one of ${LEVELS.join(', ')}`)
  if (timeout !== undefined) millisecondsOf(timeout)
  if ((host === '0.0.0.0' || host === '::') && advertisedHost === undefined) {
    throw new TypeError(`host ${host} needs an advertised host: the name by which clients reach this machine`)
  }
}

function checkRange(name: string, value: number, min: number, max: number): void {
  if (Number.isInteger(value) && value >= min && value <= max) return
  throw new TypeError(`${name} must be an integer from ${min} to ${max}, not ${JSON.stringify(value)}`)
}

export function stringifySettings(settings: Settings = {}): Record<string, string> {
  return Object.fromEntries(Object.entries(settings).map(([name, value]) => [name, String(value)]))
}

export function topicsOf({ topics = [] }: BrokerOptions): [string, TopicOptions][] {
  if (typeof topics !== 'object') throw new TypeError('topics must be an array of names, or an object')
  if (Array.isArray(topics)) return topics.map((name: string) => [name, {}])
  return Object.entries(topics).map(([name, one]) => [name, typeof one === 'number' ? { partitions: one } : one])
}
