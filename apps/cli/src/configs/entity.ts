import { isIP } from 'node:net'
import type { Admin, ConfigResource, QuotaEntity } from '@ottla/client'
import { alterSettings, requireRunningBroker, type SettingChanges } from '@ottla/operations'
import { type QuorumAccess, withAnyAdmin } from '../connection/controller-access.ts'
import { UsageError } from '../errors/report.ts'
import type { OutputFormat } from '../output/format.ts'

/** An entity flag such as `--topic`, without the leading dashes. */
export interface EntityFlag {
  readonly flag: string
  readonly value: string | undefined
}

export interface ConfigsOptions extends QuorumAccess {
  readonly entityFlags: readonly EntityFlag[]
  readonly output: OutputFormat
  readonly all?: boolean
  readonly dryRun?: boolean
  readonly file?: string
  readonly user?: string
  readonly client?: string
}

const RESOURCE_TYPES = {
  topics: 'topic',
  brokers: 'broker',
  'broker-loggers': 'broker-logger',
  groups: 'group',
  'client-metrics': 'client-metrics',
} as const
const QUOTA_TYPES = { users: 'user', clients: 'client-id', ips: 'ip' } as const
const TYPES = [...Object.keys(RESOURCE_TYPES), ...Object.keys(QUOTA_TYPES)]

export interface EntityPart {
  /** The entity type, spelled as for `--entity-type`. */
  readonly type: string
  /** `null` means the default entity, and `undefined` means all entities of the type. */
  readonly name: string | null | undefined
}

/**
 * Parses the flags that select a config entity into type and name pairs: one pair, or two for a user with a client id.
 * Returns an empty list if there are no flags.
 */
export function entityOf(flags: readonly EntityFlag[]): EntityPart[] {
  const general = flags.filter(({ flag }) => flag.startsWith('entity-'))
  if (general.length > 0 && general.length < flags.length) {
    throw new UsageError('--entity-type, --entity-name and --entity-default cannot be mixed with flags such as --topic')
  }
  const parts = general.length > 0 ? pairedParts(general) : flags.map(shortPart)
  for (const part of parts) checkPart(part)
  const types = parts.map(({ type }) => type).sort()
  if (parts.length > 1 && types.join() !== 'clients,users')
    throw new UsageError('name one entity; only a user and a client id can be combined')
  return parts
}

export function isQuotaEntity(parts: readonly EntityPart[]): boolean {
  return parts.every(({ type }) => type in QUOTA_TYPES)
}

export function quotaEntityOf(parts: readonly EntityPart[]): QuotaEntity {
  return Object.fromEntries(parts.map(({ type, name = '*' }) => [QUOTA_TYPES[type as keyof typeof QUOTA_TYPES], name]))
}

export function resourceOf({ type, name }: EntityPart): ConfigResource {
  return { type: RESOURCE_TYPES[type as keyof typeof RESOURCE_TYPES], name: name ?? '' }
}

/**
 * Runs `work` with an admin client that is connected to the brokers, or to the controllers with
 * `--bootstrap-controller`.
 */
export function withAdmin(options: ConfigsOptions, work: (admin: Admin) => Promise<void>): Promise<void> {
  if (options.bootstrapController === undefined) return withAnyAdmin(options, work)
  const [part] = entityOf(options.entityFlags)
  if (!part?.type.startsWith('broker') || part.name === undefined) {
    throw new UsageError('--bootstrap-controller needs --broker, --broker-defaults or --broker-logger')
  }
  return withAnyAdmin(options, work)
}

function shortPart({ flag, value }: EntityFlag): EntityPart {
  const word = flag.replace(/-defaults$/, '')
  return { type: word.endsWith('s') ? word : `${word}s`, name: value ?? null }
}

function pairedParts(flags: readonly EntityFlag[]): EntityPart[] {
  const types = flags.filter(({ flag }) => flag === 'entity-type')
  const names = flags.filter(({ flag }) => flag !== 'entity-type').map(({ value }) => value ?? null)
  if (names.length > types.length)
    throw new UsageError('each --entity-name and --entity-default needs an --entity-type')
  return types.map(({ value }, index) => ({ type: value!, name: names[index] }))
}

function checkPart({ type, name }: EntityPart): void {
  if (!TYPES.includes(type)) throw new UsageError(`'${type}' is not a valid entity type; use ${TYPES.join(', ')}`)
  if (name === null && type !== 'brokers' && !(type in QUOTA_TYPES))
    throw new UsageError(`${type} have no default entity`)
  if (name === undefined && type === 'broker-loggers') throw new UsageError('broker-loggers need the id of a broker')
  if (typeof name !== 'string') return
  if (name === '') throw new UsageError('the name of the entity is empty')
  if (type.startsWith('broker') && !/^\d+$/.test(name)) throw new UsageError(`'${name}' is not a valid broker id`)
  if (type === 'ips' && isIP(name) === 0) throw new UsageError(`'${name}' is not a valid IP address`)
}

/**
 * Checks that a broker resource names a running broker. Skipped with `--bootstrap-controller`, because a controller
 * cannot report running brokers.
 */
export async function checkResource(admin: Admin, resource: ConfigResource, options: ConfigsOptions): Promise<void> {
  if (options.bootstrapController === undefined) await requireRunningBroker(admin, resource)
}

export async function changeSettings(
  admin: Admin,
  resource: ConfigResource,
  changes: SettingChanges,
  options: ConfigsOptions,
): Promise<void> {
  await checkResource(admin, resource, options)
  await alterSettings(admin, resource, changes, options.dryRun)
}
