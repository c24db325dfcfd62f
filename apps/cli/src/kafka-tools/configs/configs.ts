import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { type Admin, type NewScramCredential, succeeded } from '@ottla/client'
import { alterQuotas, type SettingChanges } from '@ottla/operations'
import { Command } from 'commander'
import { ALL, entityOptions, QUOTA_ENTITIES, SETTING_ENTITIES } from '../../commands/configs.ts'
import {
  type ConfigsOptions,
  changeSettings,
  type EntityPart,
  entityOf,
  isQuotaEntity,
  quotaEntityOf,
  resourceOf,
  withAdmin,
} from '../../configs/entity.ts'
import { BY_CONTROLLER } from '../../connection/cluster-access.ts'
import { UsageError } from '../../errors/report.ts'
import { collectValues } from '../../flags/value-parsers.ts'
import { commandTool } from '../runner/command-tool.ts'
import { KAFKA_VERSION } from '../runner/tool-main.ts'
import { describeQuotaEntity, describeResources, singularOf } from './describe-configs.ts'

interface KafkaConfigsOptions extends ConfigsOptions {
  readonly describe?: boolean
  readonly alter?: boolean
  readonly addConfig?: string
  readonly addConfigFile?: string
  readonly deleteConfig?: readonly string[]
}

type Mechanism = NewScramCredential['mechanism']

const MECHANISMS: readonly string[] = ['SCRAM-SHA-256', 'SCRAM-SHA-512']

const ANY_ENTITY = {
  '--entity-type <type>': 'topics, brokers, broker-loggers, groups, client-metrics, users, clients or ips',
  '--entity-name <name>': 'the entity of that type',
  '--entity-default': 'the default entity of that type',
}

export const main = commandTool(kafkaConfigs, { suggestsHelp: true })

function kafkaConfigs(): Command {
  return entityOptions(new Command('kafka-configs'), { ...SETTING_ENTITIES, ...QUOTA_ENTITIES, ...ANY_ENTITY })
    .version(KAFKA_VERSION)
    .description('Show and change settings, quotas and SCRAM credentials.')
    .option(...BY_CONTROLLER)
    .option('--describe', 'show the settings of an entity')
    .option('--alter', 'change the settings of an entity')
    .option(...ALL)
    .option('--add-config <list>', 'NAME=VALUE,NAME=[VALUE,VALUE]')
    .option('--add-config-file <file>', 'like --add-config, from a properties file')
    .option('--delete-config <list>', 'NAME,NAME', collectValues)
    .option('--force', 'accepted as in Kafka 3.9; the tool never asks for confirmation')
    .action(async (options) => runKafkaConfigs(options))
}

/** Runs kafka-configs. Scripts depend on its standard output and exit code, so both match Kafka's. */
function runKafkaConfigs(options: KafkaConfigsOptions): Promise<void> {
  if (options.describe === options.alter) throw new UsageError('give exactly one of --describe and --alter')
  if (options.bootstrapServer === null && options.bootstrapController === undefined) {
    throw new UsageError('give --bootstrap-server or --bootstrap-controller')
  }
  const parts = entityOf(options.entityFlags)
  if (parts.length === 0) throw new UsageError('name an entity, with --entity-type or a flag such as --topic')
  const changes = changesOf(options)
  if (options.describe) {
    if (changes.size > 0) throw new UsageError('--describe takes no settings to add or delete')
    return withAdmin(options, (admin) =>
      isQuotaEntity(parts) ? describeQuotaEntity(admin, parts) : describeResources(admin, parts[0]!, options),
    )
  }
  if (changes.size === 0) throw new UsageError('--alter needs --add-config, --add-config-file or --delete-config')
  if (parts.some(({ name }) => name === undefined))
    throw new UsageError('--alter needs --entity-name or --entity-default for each --entity-type')
  return withAdmin(options, async (admin) => {
    if (!isQuotaEntity(parts)) await changeSettings(admin, resourceOf(parts[0]!), changes, options)
    else if (MECHANISMS.some((mechanism) => changes.has(mechanism))) await alterCredentials(admin, parts, changes)
    else await alterQuotas(admin, quotaEntityOf(parts), changes, false)
    const { type, name } = reportedPart(parts, options)
    const what = name === null ? `default config for ${type} in the cluster` : `config for ${singularOf(type)} ${name}`
    process.stdout.write(`Completed updating ${what}.\n`)
  })
}

/**
 * For a quota entity with both a user and a client id, picks the one that kafka-configs names in its output. That is
 * the first `--entity-type`, if that flag was used. Otherwise a specific name is preferred to a default, and the client
 * id to the user.
 */
function reportedPart(parts: readonly EntityPart[], { entityFlags }: ConfigsOptions): EntityPart {
  if (entityFlags.some(({ flag }) => flag === 'entity-type')) return parts[0]!
  const sorted = parts.toSorted((left, right) => left.type.localeCompare(right.type))
  return sorted.find(({ name }) => name !== null) ?? sorted[0]!
}

function changesOf({ addConfig, addConfigFile, deleteConfig = [] }: KafkaConfigsOptions): SettingChanges {
  if (addConfig !== undefined && addConfigFile !== undefined)
    throw new UsageError('give --add-config or --add-config-file, not both')
  const changes = new Map<string, string | undefined>(
    addConfigFile === undefined ? pairsOf(addConfig ?? '') : readSettingsFile(addConfigFile).entries,
  )
  for (const name of deleteConfig.flatMap((list) => list.split(','))) {
    if (changes.get(name.trim()) !== undefined) throw new UsageError(`${name} is both added and deleted`)
    changes.set(name.trim(), undefined)
  }
  return changes
}

/** Parses `a=1,b=[2,3]`, where square brackets enclose a value that contains commas. */
function pairsOf(text: string): [string, string][] {
  return Array.from(text.matchAll(/[^,=]+=\s*\[.*?\](?=\s*(?:,|$))|[^,]+/gs), ([pair], index) => {
    const [, name, value] = /^([^=]+)=(.*)$/s.exec(pair) ?? []
    // The error gives the entry's position rather than its text, which may be part of a password.
    if (name === undefined || value === undefined)
      throw new UsageError(`--add-config: entry ${index + 1} is not NAME=VALUE or NAME=[VALUE,VALUE]`)
    return [name.trim(), value.trim().replace(/^\[(.*)\]$/s, '$1')]
  })
}

async function alterCredentials(admin: Admin, parts: readonly EntityPart[], changes: SettingChanges): Promise<void> {
  const { type, name: user } = parts[0]!
  if (parts.length > 1 || type !== 'users' || typeof user !== 'string')
    throw new UsageError('SCRAM credentials belong to one named user')
  if ([...changes.keys()].some((name) => !MECHANISMS.includes(name)))
    throw new UsageError('change quotas and SCRAM credentials in separate commands')
  const credentials = Array.from(changes, ([name, text]) => ({
    mechanism: name as Mechanism,
    secret: text === undefined ? undefined : secretOf(name, text),
  }))
  // Each mechanism needs its own request, because a request may name a user only once.
  for (const { mechanism, secret } of credentials) {
    if (secret === undefined) succeeded(await admin.scramUsers.delete([{ user, mechanism }]))
    else succeeded(await admin.scramUsers.set([{ user, mechanism, ...secret }]))
  }
}

function secretOf(mechanism: string, text: string): Pick<NewScramCredential, 'password' | 'iterations'> {
  const [, iterations, password] = /^(?:iterations=(\d{1,6}),)?password=(.+)$/s.exec(text) ?? []
  if (password === undefined)
    throw new UsageError(`${mechanism} takes [password=TEXT] or [iterations=COUNT,password=TEXT]`)
  return iterations === undefined ? { password } : { password, iterations: Number(iterations) }
}
