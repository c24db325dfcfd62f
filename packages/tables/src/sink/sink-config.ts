import type { Properties, SettingProblems } from '@ottla/connect'
import { definedEntries, JavaPattern, withPrefix } from '@ottla/connect/parts'
import { messageOf, splitList } from '@ottla/platform'
import type { TableName } from '../catalog/catalog.ts'
import type { StringMap } from '../format/metadata.ts'
import { parsePartitionTerms } from '../format/partition-terms.ts'
import { type SinkSettings, sinkSettings } from './settings.ts'

/** The settings with the defaults that depend on other settings. */
export type SinkConfig = ReturnType<typeof resolveConfig>
export type TableConfig = ReturnType<SinkConfig['tableOf']>

const ROW_SETTING =
  /^(transforms|tables\.metadata\.column|unavailable\.value\.placeholder|iceberg\.table.*(id-columns|route-field|commit-branch|evolve-schema-enabled))$/
const KEEPS_KEYS =
  /(\$Value|\b(RegexRouter|TimestampRouter|Filter|InsertHeader|DropHeaders|ExtractNew(Record|Document)State))$/

export function resolveConfig(settings: SinkSettings, properties: Properties) {
  const isApache = properties['connector.class']?.trim().endsWith('IcebergSinkConnector') ?? false
  const isTolerant = properties['errors.tolerance']?.trim().toLowerCase() === 'all'
  const isDynamic = settings['iceberg.tables.dynamic-enabled']
  const propertiesUnder = (prefix: string): StringMap =>
    Object.fromEntries(definedEntries(withPrefix(properties, prefix)))
  return {
    settings,
    isTolerant,
    isDynamic,
    tables: [...new Set(splitList(settings['iceberg.tables']))],
    routeField: settings['iceberg.tables.route-field'] || undefined,
    /** Whether a transform, such as `ValueToKey` or the outbox router, may give unrelated records the same key. */
    transformsKeys: splitList(properties.transforms).some(
      (alias) => !KEEPS_KEYS.test(properties[`transforms.${alias}.type`]?.trim() ?? ''),
    ),
    listsOneTopic: splitList(properties.topics).length === 1,
    rowSettings: Object.keys(properties).filter((name) => ROW_SETTING.test(name) && properties[name]),
    intervalMs: settings['iceberg.control.commit.interval-ms'] ?? (isApache ? 300_000 : 60_000),
    onError: settings['tables.on.error'] ?? (isTolerant ? 'topic' : 'stop'),
    timeType: settings['tables.time.type'] ?? (isApache ? 'time' : 'string'),
    maintains: settings['tables.maintenance.enabled'] ?? !isApache,
    /** Whether a table without a position starts at the group's offsets instead of at the start of the log. */
    followsGroup:
      isApache || isDynamic || (properties['consumer.override.auto.offset.reset'] ?? 'earliest') !== 'earliest',
    createProperties: propertiesUnder('iceberg.tables.auto-create-props.'),
    writeProperties: propertiesUnder('iceberg.tables.write-props.'),
    defaultTableOf: (topic: string) =>
      defaultTableOf(topic, settings['tables.namespace'], splitList(settings['tables.topic.prefixes'])),
    nameOf: (topic: string) => withoutPrefix(topic, splitList(settings['tables.topic.prefixes'])),
    tableOf(label: string) {
      const own = withPrefix(properties, `iceberg.table.${label}.`)
      return {
        label,
        holdsDeadLetters: false,
        creates: settings['iceberg.tables.auto-create-enabled'] ?? !isApache,
        evolves: settings['iceberg.tables.evolve-schema-enabled'] ?? !isApache,
        mode: settings['tables.mode'] ?? (isApache ? 'append' : 'auto'),
        metadataColumn: settings['tables.metadata.column'] ?? (isApache ? '' : '_kafka'),
        branch: own['commit-branch'] || settings['iceberg.tables.default-commit-branch'],
        idColumns: splitList(own['id-columns'] ?? settings['iceberg.tables.default-id-columns']),
        partitionBy: own['partition-by'] ?? settings['iceberg.tables.default-partition-by'] ?? '',
        isRouted: Boolean(settings['iceberg.tables.route-field']),
        /** Whether a delete event lacks the route field, like a tombstone. */
        isRoutedByNewRow: settings['iceberg.tables.route-field']?.startsWith('after.') === true,
        routeRegex: own['route-regex'],
      }
    },
  }
}

export function defaultTableOf(topic: string, namespace = 'default', prefixes: readonly string[] = []): string {
  return `${namespace}.${withoutPrefix(topic, prefixes).replace(/[.-]/g, '_')}`
}

function withoutPrefix(topic: string, prefixes: readonly string[]): string {
  return topic.slice(prefixes.find((one) => topic.startsWith(one) && topic !== one)?.length)
}

/** Returns undefined for a name that is not safe in paths and URLs. */
export function parseTableLabel(label: string): TableName | undefined {
  if (label.length > 500 || !/^[\p{L}\p{N}_-]+(\.[\p{L}\p{N}_-]+)*$/u.test(label)) return undefined
  const parts = label.split('.')
  return { namespace: parts.length > 1 ? parts.slice(0, -1) : ['default'], name: parts.at(-1)! }
}

export function findSinkProblems(config: SinkConfig, properties: Properties): SettingProblems {
  const { tables, routeField, isDynamic, isTolerant, onError } = config
  const problems: Record<string, string> = {}
  const reject = (name: string, problem: string | false | undefined) => {
    if (problem) problems[name] = `${name} ${problem}`
  }
  for (const label of tables) {
    reject(
      'iceberg.tables',
      !parseTableLabel(label) &&
        `has the invalid name ${label}; use letters, digits, _ and -, with dots between the parts`,
    )
    reject(
      'iceberg.tables.route-field',
      routeField && !config.tableOf(label).routeRegex && `needs iceberg.table.${label}.route-regex`,
    )
  }
  reject(
    'iceberg.tables.dynamic-enabled',
    isDynamic && (!routeField || tables.length > 0) && 'needs iceberg.tables.route-field, and no iceberg.tables',
  )
  reject(
    'iceberg.tables.route-field',
    routeField && !isDynamic && tables.length === 0 && 'needs iceberg.tables or iceberg.tables.dynamic-enabled',
  )
  reject(
    'tables.on.error',
    onError === 'stop-table' &&
      (routeField || tables.length > 1) &&
      'is stop-table, which needs one table for each topic',
  )
  const hasTopic = Boolean(properties['errors.deadletterqueue.topic.name'])
  if (config.settings['tables.on.error'] === 'topic')
    reject(
      'tables.on.error',
      !(isTolerant && hasTopic) && 'is topic, which needs errors.tolerance=all and errors.deadletterqueue.topic.name',
    )
  else
    reject(
      'tables.on.error',
      onError !== 'topic' && isTolerant && `is ${onError}, which contradicts errors.tolerance=all`,
    )
  for (const [name, value] of definedEntries(properties)) reject(name, findValueProblem(name, value, config))
  return problems
}

function findValueProblem(
  name: string,
  value: string,
  { tables, routeField, isDynamic }: SinkConfig,
): string | undefined {
  if (name === 'consumer.override.isolation.level' && value !== 'read_committed') return 'must be read_committed'
  if (name.startsWith('tables.') && !(name in sinkSettings)) {
    const known = Object.keys(sinkSettings).filter((other) => other.startsWith('tables.'))
    return `is unknown; the settings with this prefix are ${known.join(', ')}`
  }
  if (!name.startsWith('iceberg.table')) return undefined
  const table = /^iceberg\.table\.(.+)\./.exec(name)?.[1]
  if (table !== undefined && tables.length > 0 && !tables.includes(table))
    return 'names a table that is not in iceberg.tables'
  if (name.endsWith('.compression-level') && !/^\d\d?$/.test(value)) return 'must be a small integer'
  if (name.endsWith('partition-by') && parsePartitionTerms(value) === undefined)
    return 'must be a list of COLUMN, year(COLUMN), month(COLUMN), day(COLUMN), hour(COLUMN), bucket(COLUMN, N) and truncate(COLUMN, N)'
  if (!name.endsWith('.route-regex')) return undefined
  if (!routeField || isDynamic) return 'needs iceberg.tables.route-field and iceberg.tables'
  try {
    new JavaPattern(value)
    return undefined
  } catch (error) {
    return `is not valid: ${messageOf(error)}`
  }
}
