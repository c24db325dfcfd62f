import { type Admin, type ConfigResource, type ConfigSetting, type ConfigSource, succeeded } from '@ottla/client'
import { ConnectionError } from '@ottla/client/connection'
import { InputError } from '@ottla/record-io'
import { compareText } from '../partition-order.ts'

/** New values by name; `undefined` removes one. */
export type SettingChanges = ReadonlyMap<string, string | undefined>

const OWN_SOURCES: Readonly<Record<ConfigResource['type'], ConfigSource>> = {
  topic: 'topic',
  broker: 'dynamic-broker',
  'broker-logger': 'dynamic-broker-logger',
  group: 'group',
  'client-metrics': 'client-metrics',
}

/** The entities of a type, sorted. Those of brokers end with '', the defaults of all. */
export async function resourceNames(admin: Admin, type: ConfigResource['type']): Promise<string[]> {
  if (type === 'topic') return (await admin.topics.list()).map(({ name }) => name).sort()
  if (type === 'broker' || type === 'broker-logger') {
    const ids = (await admin.cluster.describe()).brokers.map(({ id }) => id)
    return [...ids.sort((left, right) => left - right).map(String), '']
  }
  const groups = type === 'group' ? (await admin.groups.list()).map(({ groupId }) => groupId) : []
  return [...new Set([...groups, ...(await configuredNames(admin, type))])].sort()
}

/** The settings of each resource, sorted by name: all of them, or those that were set for it. */
export async function describeSettings(
  admin: Admin,
  resources: readonly ConfigResource[],
  all: boolean,
): Promise<ConfigSetting[][]> {
  const described = succeeded(await admin.configs.describe(resources, { includeSynonyms: true }))
  return described.map(({ resource, settings }) => {
    const own = resource.name === '' ? 'dynamic-default-broker' : OWN_SOURCES[resource.type]
    return settings
      .filter(({ source }) => all || source === own)
      .sort((left, right) => compareText(left.name, right.name))
  })
}

export async function alterSettings(
  admin: Admin,
  resource: ConfigResource,
  values: SettingChanges,
  validateOnly = false,
): Promise<void> {
  const changes = Array.from(values, ([name, value]) =>
    value === undefined ? { name, operation: 'delete' as const } : { name, operation: 'set' as const, value },
  )
  succeeded(await admin.configs.alter([{ resource, changes }], { validateOnly }))
}

/** Throws for a broker that is not running, for which the client would wait until its timeout. Needs an admin of brokers. */
export async function requireRunningBroker(admin: Admin, { type, name }: ConfigResource): Promise<void> {
  if (!type.startsWith('broker')) return
  const names = await resourceNames(admin, type)
  if (!names.includes(name))
    throw new InputError(`broker ${name} is not running; these are: ${names.slice(0, -1).join(', ')}`)
}

/** Brokers before Kafka 4.1 cannot list them all. */
async function configuredNames(admin: Admin, type: ConfigResource['type']): Promise<string[]> {
  try {
    return (await admin.configs.resources([type])).map(({ name }) => name)
  } catch (error) {
    if (error instanceof ConnectionError && error.kind === 'unsupported-version') return []
    throw error
  }
}
