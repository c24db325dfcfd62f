import { readSettingsFile } from '@ottla/app-kit/settings-file'
import type { Admin, ConfigResource, QuotaEntity } from '@ottla/client'
import {
  alterQuotas,
  describeSettings,
  expandUnits,
  findQuotas,
  quotaEntityText,
  quotasInForce,
  resourceNames,
  type SettingChanges,
  type StoredQuota,
} from '@ottla/operations'
import { impatient, reportGap } from '../connection/partial-results.ts'
import { InputError, UsageError } from '../errors/report.ts'
import { assignments } from '../flags/value-parsers.ts'
import { type OutputFormat, printOutcome, printRows } from '../output/format.ts'
import { type ConfirmOptions, confirmIfInteractive } from '../prompts/confirm.ts'
import { warnOfServiceTopic } from '../prompts/service-topic-warning.ts'
import {
  type ConfigsOptions,
  changeSettings,
  checkResource,
  entityOf,
  quotaEntityOf,
  resourceOf,
  withAdmin,
} from './entity.ts'

/** The actions of `ottla configs` and `ottla quotas`. */

const DEFAULT_NAME = '<default>'

export function describeConfigs(names: readonly string[], options: ConfigsOptions): Promise<void> {
  const [named] = entityOf(options.entityFlags).map(resourceOf)
  return withAdmin(impatient(options), async (admin) => {
    if (named !== undefined) await checkResource(admin, named, options)
    const resources = named === undefined ? await allResources(admin) : [named]
    const found = await describeSettings(
      admin,
      resources,
      options.all === true || names.length > 0,
      named ? undefined : reportGap,
    )
    const rows = resources
      .flatMap(({ type, name: entity }, index) =>
        found[index]!.map(({ name, value, source, isSensitive, synonyms }) => ({
          type,
          entity,
          name,
          value,
          source,
          isSensitive,
          synonyms,
        })),
      )
      .filter(({ name }) => names.length === 0 || names.includes(name))
    const missing = names.filter((name) => !rows.some((row) => row.name === name))
    if (missing.length > 0)
      throw new InputError(
        `${named === undefined ? 'the cluster' : resourceText(named)} has no setting ${missing.join(', ')}`,
      )
    const forPeople = rows.map((row) => ({
      ...row,
      entity: row.entity || DEFAULT_NAME,
      value: row.isSensitive ? '[redacted]' : row.value,
    }))
    printRows(
      options.output === 'table' ? forPeople : rows,
      ['type', 'entity', 'name', 'value', 'source'],
      options.output,
    )
  })
}

export function setConfigs(pairs: readonly string[], options: ConfigsOptions): Promise<void> {
  const ofFile = options.file === undefined ? [] : readSettingsFile(options.file).entries
  const changes = new Map(
    [...ofFile, ...changesOf(pairs)].map(([name, value]) => [name, value && expandUnits(name, value)]),
  )
  if (changes.size === 0) throw new UsageError('give at least one name=value, or a --file with settings')
  return changeConfigs(changes, options)
}

export async function deleteConfigs(names: readonly string[], options: ConfigsOptions & ConfirmOptions): Promise<void> {
  await confirmIfInteractive(options, `remove the value of ${names.join(', ')}`)
  return changeConfigs(removalsOf(names), options)
}

export function listQuotas(options: ConfigsOptions): Promise<void> {
  const entity = quotaEntityOf(entityOf(options.entityFlags))
  return withAdmin(options, async (admin) => printQuotas(await admin.quotas.list({ entity }), options.output))
}

export function explainQuotas(options: ConfigsOptions): Promise<void> {
  const { user = '', client = '', output } = options
  return withAdmin(options, async (admin) =>
    printQuotas(quotasInForce(await admin.quotas.list(), user, client), output),
  )
}

export function setQuotas(pairs: readonly string[], options: ConfigsOptions): Promise<void> {
  const entity = requiredQuotaEntity(options)
  const changes = changesOf(pairs)
  return withAdmin(options, async (admin) => {
    await alterQuotas(admin, entity, changes, options.dryRun === true)
    printChange(changes, quotaEntityText(entity), options)
  })
}

export function deleteQuotas(names: readonly string[], options: ConfigsOptions & ConfirmOptions): Promise<void> {
  const entity = requiredQuotaEntity(options)
  return withAdmin(options, async (admin) => {
    const changes = removalsOf(names.length > 0 ? names : Object.keys(await findQuotas(admin, entity)))
    if (changes.size === 0) throw new InputError(`${quotaEntityText(entity)} has no quota`)
    await confirmIfInteractive(options, `remove ${[...changes.keys()].join(', ')} of ${quotaEntityText(entity)}`)
    await alterQuotas(admin, entity, changes, options.dryRun === true)
    printChange(changes, quotaEntityText(entity), options)
  })
}

function changeConfigs(changes: SettingChanges, options: ConfigsOptions): Promise<void> {
  const [resource] = entityOf(options.entityFlags).map(resourceOf)
  if (resource === undefined) {
    throw new UsageError(
      'name an entity: --topic, --broker, --broker-defaults, --broker-logger, --group or --client-metrics',
    )
  }
  return withAdmin(options, async (admin) => {
    if (resource.type === 'topic') await warnOfServiceTopic(resource.name)
    await changeSettings(admin, resource, changes, options)
    printChange(changes, resourceText(resource), options)
  })
}

async function allResources(admin: Admin): Promise<ConfigResource[]> {
  const types = ['broker', 'topic', 'group', 'client-metrics'] as const
  const ofEach = types.map(async (type) =>
    (await resourceNames(admin, type, reportGap)).map((name) => ({ type, name })),
  )
  return (await Promise.all(ofEach)).flat()
}

function requiredQuotaEntity({ entityFlags }: ConfigsOptions): QuotaEntity {
  if (entityFlags.length === 0)
    throw new UsageError('name an entity: --user, --client, --ip, or one of their -defaults')
  return quotaEntityOf(entityOf(entityFlags))
}

function changesOf(pairs: readonly string[]): SettingChanges {
  const add = assignments('set')
  return new Map(Object.entries(pairs.reduce<Record<string, string>>((before, pair) => add(pair, before), {})))
}

function removalsOf(names: readonly string[]): SettingChanges {
  return new Map(names.map((name) => [name, undefined]))
}

function resourceText({ type, name }: ConfigResource): string {
  return name === '' ? 'the default of all brokers' : `${type} ${name}`
}

/** Reports a change with setting names only, because values may be secrets. */
function printChange(changes: SettingChanges, whose: string, { dryRun = false, output }: ConfigsOptions): void {
  const [wanted, done] = [...changes.values()].includes(undefined) ? ['delete', 'deleted'] : ['set', 'set']
  const names = [...changes.keys()]
  printOutcome(
    `${dryRun ? `would ${wanted}` : done} ${names.join(', ')} for ${whose}`,
    { entity: whose, action: wanted, names, dryRun },
    output,
  )
}

function printQuotas(quotas: readonly StoredQuota[], output: OutputFormat): void {
  const shown = (name: string | null | undefined) => (name === null && output === 'table' ? DEFAULT_NAME : name)
  const rows = quotas.flatMap(({ entity, values }) =>
    Object.entries(values).map(([quota, value]) => ({
      user: shown(entity.user),
      clientId: shown(entity['client-id']),
      ip: shown(entity.ip),
      quota,
      value,
    })),
  )
  printRows(rows, ['user', 'clientId', 'ip', 'quota', 'value'], output)
}
