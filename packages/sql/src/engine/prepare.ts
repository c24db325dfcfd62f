import { noteSituation } from '@ottla/platform'
import { defaultsNames } from '@ottla/platform/internal/defaults'
import { isSecretOption, maskTableSecrets, REDACTED } from '@ottla/platform/internal/sql-tables'
import { type Command, chooseVersion, DEFAULTS_SETTING, type PersistentQuery } from '../catalog/command.ts'
import { findScatteredTopics } from '../catalog/key-placement.ts'
import { findHistoryEnd, listSteps, type Step } from '../catalog/query-plan.ts'
import { recordPartOf, type Source } from '../catalog/source.ts'
import { SqlError } from '../errors.ts'
import { FORMATS } from '../formats/formats.ts'
import { inferColumns } from '../formats/registry-schemas.ts'
import {
  type Outcome,
  planAlterQuery,
  planAlterSource,
  planControlQuery,
  planCreateType,
  planDropSource,
  planDropType,
  planSwapSources,
} from '../plan/catalog-changes.ts'
import { type PlanContext, readFlag } from '../plan/context.ts'
import { isDeclaredAlready } from '../plan/flink/redeclaration.ts'
import { deriveTable, planFlinkInsert, planFlinkPush } from '../plan/flink/sinks.ts'
import { defineTable, parseDeclaration } from '../plan/flink/table-definition.ts'
import { checkNameIsFree, planCreateView, planDropView, STAYS } from '../plan/flink/views.ts'
import { forSingleKey } from '../plan/format-properties.ts'
import { requireInsertTarget } from '../plan/insert-values.ts'
import { type PlannedQuery, planCreateAs, planInsertInto, planSourceTable } from '../plan/persistent-query.ts'
import { Properties, SINK_PROPERTIES, SOURCE_PROPERTIES } from '../plan/properties.ts'
import { type PushPlan, planPushQuery } from '../plan/push-query.ts'
import { checkQueryReplacement, checkSourceReplacement, continuePlan } from '../plan/replace.ts'
import { findJoinedFields } from '../plan/replace-join.ts'
import { warnOfEarlierTypes } from '../plan/replace-types.ts'
import { defineSource, type PartDefinition, readDeclaredFormat, readTopic } from '../plan/source-definition.ts'
import { keepPositions } from '../plan/stored-rows.ts'
import type { FlinkQuery } from '../syntax/flink/tree.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { Query } from '../syntax/query.ts'
import type { Statement, StatementOf } from '../syntax/statement.ts'
import { needsTableHistory, warnOfBacklog } from './backlogs.ts'
import type { Cluster } from './cluster.ts'
import type { Effect } from './effects.ts'
import { planForPlacement } from './key-placement.ts'
import { prepareLiveView, rejectChangeOfView } from './live-view.ts'
import { planRebuild, rejectDuringRebuild } from './rebuild.ts'
import { checkSourceTopics, planTopic, requireTopic } from './topics.ts'

const COMMAND_KINDS = [
  'createSource',
  'createAs',
  'rebuildTable',
  'insertInto',
  'dropSource',
  'alterSource',
  'swapSources',
  'alterQuery',
  'createType',
  'dropType',
  'controlQuery',
  'flinkTable',
  'flinkInsert',
  'createView',
  'dropView',
  'applyView',
] as const

/** A statement that changes the catalog. */
export type CommandStatement = StatementOf<(typeof COMMAND_KINDS)[number]>

export function isCommandStatement(statement: Statement): statement is CommandStatement {
  return (COMMAND_KINDS as readonly string[]).includes(statement.kind)
}

/** A statement that is planned and checked, but has changed nothing yet. */
export interface PreparedCommand {
  /** Undefined if there is nothing to do, because of IF EXISTS or IF NOT EXISTS. */
  readonly command: Command | undefined
  readonly message: string
  readonly effects: readonly Effect[]
  /** The settings of the sink connector of a declared table. Unlike the command, they can have passwords. */
  readonly sink?: Readonly<Record<string, string>> | undefined
}

type Prepared = Outcome & Partial<Pick<PreparedCommand, 'effects' | 'sink'>>

/** Plans a statement that changes the catalog. It reads topics and schemas from the cluster, and changes nothing. */
export async function prepareCommand(
  statement: CommandStatement,
  written: string,
  context: PlanContext,
  cluster: Cluster,
): Promise<PreparedCommand> {
  const text = statement.kind === 'flinkTable' ? maskTableSecrets(written) : written
  try {
    rejectChangeOfView(statement, context)
    const { change, message, effects = [], sink } = await prepare(statement, text, context, cluster)
    return {
      command: change && { version: chooseVersion(change, context.settings), statement: text, change },
      message,
      effects,
      ...(sink && { sink }),
    }
  } catch (error) {
    throw error instanceof SqlError ? error.at(statement.kind === 'applyView' ? undefined : statement.position) : error
  }
}

export async function preparePushQuery(
  query: Query | FlinkQuery,
  context: PlanContext,
  cluster: Cluster,
): Promise<PushPlan> {
  const plan = await planForRecords(
    (placed) => ('emit' in query ? planPushQuery(query, placed) : planFlinkPush(query, placed)),
    ({ step }) => step,
    context,
    cluster,
  )
  await checkSourceTopics(plan, cluster)
  return plan
}

async function prepare(
  statement: CommandStatement,
  text: string,
  context: PlanContext,
  cluster: Cluster,
): Promise<Prepared> {
  switch (statement.kind) {
    case 'createSource':
      return checkExisting(statement, context) ?? (await prepareSource(statement, text, context, cluster))
    case 'createAs':
      return checkExisting(statement, context) ?? (await prepareCreateAs(statement, text, context, cluster))
    case 'rebuildTable':
      return prepareRebuild(statement, text, context, cluster)
    case 'insertInto': {
      const properties = new Properties(statement.properties, ['QUERY_ID'], statement.position)
      return prepareInsert((placed) => planInsertInto(statement, text, properties, placed), context, cluster)
    }
    case 'flinkInsert': {
      const target = requireInsertTarget(statement.target, context, statement.position)
      return prepareInsert(
        (placed) => planFlinkInsert(target, statement.columns, statement.select, text, placed),
        context,
        cluster,
      )
    }
    case 'flinkTable':
      if (isDeclaredAlready(statement, text, context)) return redeclareTable(statement, context)
      return checkNameIsFree(statement, context.catalog) ?? (await prepareFlinkTable(statement, text, context, cluster))
    case 'createView':
      return planCreateView(statement, text, context)
    case 'applyView':
      return prepareLiveView(statement, context, cluster)
    case 'dropView':
      return planDropView(statement, context)
    case 'dropSource': {
      const { connector, view } = context.catalog.sources.get(statement.name) ?? {}
      const deletesTopic = statement.deletesTopic || (connector ?? view) !== undefined
      const outcome = planDropSource({ ...statement, deletesTopic }, context)
      const source = deletesTopic ? context.catalog.sources.get(statement.name) : undefined
      const deletesSubjects =
        source !== undefined && [source.keyFormat, source.valueFormat].some(({ name }) => FORMATS[name].usesRegistry)
      return { ...outcome, effects: source ? [{ kind: 'deleteTopic', topic: source.topic, deletesSubjects }] : [] }
    }
    case 'alterSource':
      return planAlterSource(statement, context)
    case 'swapSources':
      return planSwapSources(statement, context)
    case 'alterQuery':
      return planAlterQuery(statement, context)
    case 'createType':
      return planCreateType(statement, context)
    case 'dropType':
      return planDropType(statement, context)
    case 'controlQuery':
      return planControlQuery(statement, context)
  }
}

async function prepareInsert(
  plan: (context: PlanContext) => PlannedQuery,
  context: PlanContext,
  cluster: Cluster,
): Promise<Prepared> {
  const planned = await planForRecords(plan, ({ query }) => query.plan.step, context, cluster)
  await checkSourceTopics({ ...planned, sources: [...planned.sources, planned.query.plan.target] }, cluster)
  return {
    change: { kind: 'putQuery', query: planned.query },
    message: [
      `Created query with ID ${planned.query.id}`,
      ...(await warnOfBacklog(planned.query.plan.step, context, cluster)),
    ].join('. Warning: '),
  }
}

function lacksPassword(sink: PreparedCommand['sink']): boolean {
  return Object.values(sink ?? {}).some((value) => value.includes(REDACTED))
}

/** The connector gets its settings again, which is how its password is changed. */
function redeclareTable({ name, table, position }: StatementOf<'flinkTable'>, context: PlanContext): Prepared {
  const { sink } = defineTable(name, table, '', position, context)
  return {
    message: `The table ${formatName(name)} exists already, with this declaration.`,
    sink: lacksPassword(sink) ? undefined : sink,
  }
}

/** Checks that the connector gets the passwords of a new table, and that its masked statement has none. */
function checkPasswords(sink: PreparedCommand['sink'], masked: StatementOf<'flinkTable'>): void {
  if (lacksPassword(sink))
    throw new SqlError('invalid-property', `An option has ${REDACTED} in place of its password.`, {
      hint: 'Write the password. The server does not keep it, so LIKE and DESCRIBE cannot copy it.',
    })
  for (const { name, value } of masked.table.options) {
    const plain = `'${name}' = '${value.replaceAll("'", "''")}'`
    if (isSecretOption(name) ? value !== '' && value !== REDACTED : maskTableSecrets(plain) !== plain)
      throw new SqlError('invalid-property', `The secret in the option '${name}' cannot be hidden.`, {
        hint: 'Write no comment between its name and its value.',
      })
  }
}

async function prepareFlinkTable(
  { name, table, select, isTemporary, position }: StatementOf<'flinkTable'>,
  text: string,
  context: PlanContext,
  cluster: Cluster,
): Promise<Prepared> {
  const { source, ignored, sink, hasStore, remark } = defineTable(
    name,
    select ? deriveTable(table, select, context) : table,
    text,
    position,
    context,
  )
  if (sink !== undefined) checkPasswords(sink, parseDeclaration(text, position, context))
  if (select && (hasStore || source.connector?.type === 'datagen'))
    throw new SqlError(
      'invalid-property',
      `A table with '${hasStore ? 'lookup.store' : 'datagen'}' needs a list of columns instead of AS.`,
    )
  const store = hasStore ? await prepareStore(source, context, cluster) : undefined
  const plan = (placed: PlanContext) => planFlinkInsert(source, undefined, select!, text, placed)
  const planned = select && (await planForRecords(plan, ({ query }) => query.plan.step, context, cluster))
  if (planned !== undefined) await checkSourceTopics(planned, cluster)
  const buckets =
    table.buckets === undefined
      ? []
      : [{ name: 'PARTITIONS', value: String(table.buckets), form: 'number', position } as const]
  const defaults = planned ? await requireTopic(planned.leftmost, cluster) : { partitions: 1 }
  const topics = await planTopic(source, new Properties(buckets, SOURCE_PROPERTIES, position), defaults, cluster)
  const remarks = [
    planned ? `Created query with ID ${planned.query.id}` : 'Table created',
    topics.length > 0 && `Its topic ${source.topic} is new`,
    sink && 'A connector of that name copies it',
    remark,
    isTemporary && STAYS,
    ignored.length > 0 && `These options have no effect: ${ignored.join(', ')}`,
  ]
  return {
    change: { kind: 'putSource', source, query: planned?.query ?? store },
    sink,
    message: remarks.filter(Boolean).join('. '),
    effects: [...planSchemas(source, ['key', 'value'], planned !== undefined), ...topics],
  }
}

/** Returns the outcome of IF NOT EXISTS if the name is taken, and throws if the statement may not take it over. */
function checkExisting(
  statement: StatementOf<'createSource' | 'createAs'>,
  { catalog }: PlanContext,
): Outcome | undefined {
  const { name, type, orReplace } = statement
  const old = catalog.sources.get(name)
  if (catalog.views.has(name)) throw new SqlError('already-exists', `A view named ${formatName(name)} exists already.`)
  if (old !== undefined && statement.ifNotExists && !orReplace)
    return { message: `A ${old.type.toLowerCase()} named ${formatName(name)} exists already.` }
  if (orReplace && ((statement.kind === 'createSource' && statement.isReadOnly) || old?.isReadOnly)) {
    throw new SqlError('read-only', `CREATE OR REPLACE does not apply to a SOURCE ${type}.`, {
      hint: 'Drop it and create it again.',
    })
  }
  if (old === undefined) return undefined
  if (!orReplace || old.type !== type) {
    throw new SqlError('already-exists', `A ${old.type.toLowerCase()} named ${formatName(name)} exists already.`, {
      hint: 'Drop it first, or choose another name.',
    })
  }
  if (old.connector !== undefined)
    throw new SqlError('invalid-replace', `${formatName(name)} has the connector '${old.connector.type}'.`, {
      hint: 'Drop it first.',
    })
  const rebuilder = catalog.rebuilderOf(name)
  if (rebuilder !== undefined) throw rejectDuringRebuild(rebuilder)
  if (statement.kind === 'createSource' && catalog.creatorOf(name) !== undefined) {
    throw new SqlError(
      'invalid-replace',
      `A query computes ${formatName(name)}, so its replacement needs AS SELECT too.`,
    )
  }
  return undefined
}

/** Returns the columns that a statement would give its stream or table, even if it cannot replace the present one. */
export async function planColumns(
  statement: StatementOf<'createSource' | 'createAs'>,
  text: string,
  context: PlanContext,
  cluster: Cluster,
): Promise<Source['columns']> {
  if (statement.kind === 'createSource') return (await inferSource(statement, text, context, cluster)).source.columns
  const properties = new Properties(statement.properties, SINK_PROPERTIES, statement.position)
  return planCreateAs(statement, text, properties, { ...context, tolerate() {} }).query.plan.target.columns
}

async function inferSource(
  statement: StatementOf<'createSource'>,
  text: string,
  context: PlanContext,
  cluster: Cluster,
) {
  const warnings: string[] = []
  const properties = new Properties(statement.properties, SOURCE_PROPERTIES, statement.position)
  const [key, value] = [
    readDeclaredFormat('key', statement, properties, context),
    readDeclaredFormat('value', statement, properties, context),
  ]
  const topic = readTopic(properties)
  const old = context.catalog.sources.get(statement.name)
  const keepsWrappers = readFlag(context.settings, 'ksql.protobuf.wrappers.as.structs')
  const define = async (part: 'key' | 'value', [format, isInferred]: typeof key): Promise<PartDefinition> => {
    if (!isInferred || !FORMATS[format.name].usesRegistry) return { format, inferred: [] }
    const found = await inferColumns(cluster.registry, topic, part, part === 'key' ? forSingleKey(format) : format, {
      keepsWrappers,
      planned: cluster.plannedSchemas?.get(`${topic}-${part}`),
      declared: old && recordPartOf(old, part).columns,
    })
    const stored =
      part === 'value' && format.schemaId === undefined
        ? (context.storedSources?.get(statement.name) ?? old)
        : undefined
    const earlier = (stored?.topic === topic ? recordPartOf(stored, part).columns : []).filter(
      ({ name }) => !statement.columns.some((column) => column.name === name),
    )
    if (found !== undefined) {
      const inferred = keepPositions(earlier, found.columns)
      const removed = earlier.filter(({ name }) => !found.columns.some((column) => column.name === name))
      if (removed.length > 0)
        warnings.push(
          `It keeps ${removed.map(({ name }) => formatName(name)).join(', ')}, which its schema no longer has`,
        )
      else if (
        inferred.length > earlier.length &&
        inferred.some(({ name }, index) => name !== found.columns[index]!.name)
      )
        warnings.push('Its new columns come last, unlike in its schema')
      return { format: found.format, inferred }
    }
    if (part === 'key' && statement.type === 'STREAM') return { format, inferred: [] }
    throw new SqlError(
      'schema-not-found',
      `The registry has no subject ${topic}-${part} to take the ${part} columns from.`,
      {
        hint: 'List the columns in the statement, or register the schema first.',
      },
    )
  }
  const parts = { key: await define('key', key), value: await define('value', value) }
  return { source: defineSource(statement, text, properties, parts, context), old, parts, properties, warnings }
}

async function prepareSource(
  statement: StatementOf<'createSource'>,
  text: string,
  context: PlanContext,
  cluster: Cluster,
): Promise<Prepared> {
  const { source, old, parts, properties, warnings } = await inferSource(statement, text, context, cluster)
  if (old !== undefined) {
    checkSourceReplacement(old, source, context, statement.position)
    for (const warning of warnOfEarlierTypes(old, source, context)) warnings.push(warning)
  }
  const listed = (['key', 'value'] as const).filter((part) => parts[part].inferred.length === 0)
  const effects = [
    ...planSchemas(source, listed, old !== undefined),
    ...(await planTopic(source, properties, {}, cluster)),
  ]
  const query = source.isReadOnly && source.type === 'TABLE' ? await prepareStore(source, context, cluster) : undefined
  return {
    change: { kind: 'putSource', source, query },
    message: [`${source.type === 'STREAM' ? 'Stream' : 'Table'} created`, ...warnings].join('. Warning: '),
    effects,
  }
}

function prepareStore(source: Source, context: PlanContext, cluster: Cluster): Promise<PersistentQuery> {
  return planForRecords(
    (placed) => planSourceTable(source, placed),
    ({ plan }) => plan.step,
    context,
    cluster,
  )
}

async function prepareCreateAs(
  statement: StatementOf<'createAs'>,
  text: string,
  context: PlanContext,
  cluster: Cluster,
): Promise<Prepared> {
  const { name, position } = statement
  const properties = new Properties(statement.properties, SINK_PROPERTIES, position)
  const [oldSource, oldQuery] = [context.catalog.sources.get(name), context.catalog.creatorOf(name)]
  const warnings: string[] = []
  const tolerate = oldQuery ? ({ problem }: SqlError) => void warnings.push(problem) : context.tolerate
  const planIn = (placed: PlanContext) => planCreateAs(statement, text, properties, { ...placed, tolerate })
  // A replacement keeps the state, so its keys must stay in their tasks.
  const planned = oldQuery
    ? planIn({
        ...context,
        scatteredTopics: findScatteredTopics(oldQuery.plan.step),
        historyUntilMs: findHistoryEnd(oldQuery.plan.step),
        joinedFields: findJoinedFields(oldQuery.plan.step),
      })
    : await planForRecords(planIn, ({ query }) => query.plan.step, context, cluster)
  const { plan } = planned.query
  const swapped = [...context.catalog.sources.values()].find(
    (one) => one.originalName && one.topic === plan.target.topic,
  )
  if (swapped !== undefined && oldSource === undefined && !properties.has('KAFKA_TOPIC')) {
    throw new SqlError(
      'invalid-topic',
      `The topic ${swapped.topic} has belonged to another ${swapped.type.toLowerCase()} since a swap.`,
      {
        hint: 'Choose another name, or set KAFKA_TOPIC.',
      },
    )
  }
  if (oldSource !== undefined) {
    checkSourceReplacement(oldSource, plan.target, context, position)
    for (const warning of warnOfEarlierTypes(oldSource, plan.target, context)) warnings.push(warning)
  }
  if (oldQuery !== undefined) checkQueryReplacement(oldQuery, planned.query, position)
  await checkSourceTopics(planned, cluster)
  const inherited = await requireTopic(planned.leftmost, cluster)
  // The windows of a table must stay in its topic for as long as its store keeps them.
  const windowRetentionMs =
    plan.target.window && listSteps(plan.step).find((step) => step.kind === 'aggregate')?.window?.retentionMs
  const hasRetentionClause = statement.query.selects[0].window?.retentionMs !== undefined
  const retentionMs = hasRetentionClause ? windowRetentionMs : inherited.retentionMs
  const effects = [
    ...planSchemas(plan.target, ['key', 'value'], true),
    ...(await planTopic(plan.target, properties, { ...inherited, retentionMs }, cluster)),
  ]
  if (oldQuery === undefined)
    for (const warning of await warnOfBacklog(plan.step, context, cluster)) warnings.push(warning)
  else if (plan.target.type === 'TABLE' && plan.target.columns.length > oldQuery.plan.target.columns.length)
    warnings.push('Existing rows can lack the new columns until their next update. To fill them, rebuild the table.')
  const query = oldQuery === undefined ? planned.query : continueQuery(oldQuery, planned.query)
  const wanted = context.settings[DEFAULTS_SETTING]
  if (wanted !== undefined && wanted !== (query.settings[DEFAULTS_SETTING] ?? defaultsNames[0]))
    warnings.push(
      `The query keeps the defaults that it was created with. To get ${wanted}, rebuild it under another name.`,
    )
  return {
    change: { kind: 'putSource', source: plan.target, query },
    message: [`Created query with ID ${query.id}`, ...warnings].join('. Warning: '),
    effects,
  }
}

async function prepareRebuild(
  statement: StatementOf<'rebuildTable'>,
  text: string,
  context: PlanContext,
  cluster: Cluster,
): Promise<Prepared> {
  let effects: Effect[] = []
  const outcome = await planRebuild(statement, text, context, async (create, createText, own) => {
    const properties = new Properties(create.properties, SINK_PROPERTIES, create.position)
    const planIn = (placed: PlanContext) => planCreateAs(create, createText, properties, placed)
    const planned = await planForRecords(planIn, ({ query }) => query.plan.step, own, cluster)
    const { target } = planned.query.plan
    await checkSourceTopics(planned, cluster)
    effects = [
      ...planSchemas(target, ['key', 'value'], true),
      ...(await planTopic(target, properties, await requireTopic(planned.leftmost, cluster), cluster)),
    ]
    return planned
  })
  return { ...outcome, effects }
}

/** Plans a new query for the records that its sources have. */
async function planForRecords<T>(
  plan: (context: PlanContext) => T,
  stepOf: (planned: T) => Step,
  context: PlanContext,
  cluster: Cluster,
): Promise<T> {
  const planned = await planForPlacement(plan, stepOf, context, cluster)
  const step = stepOf(planned)
  if (!(await needsTableHistory(step, context, cluster))) return planned
  return plan({ ...context, scatteredTopics: findScatteredTopics(step), historyUntilMs: context.nowMs })
}

/**
 * Returns a query that takes the place of another. It keeps the old overrides, such as exactly-once processing, unless
 * the session sets others. `auto.offset.reset` and the start positions never change, because the old query may not have
 * committed an offset for every partition yet, and a later start would then skip records. Neither does the table of
 * defaults, which decides that setting and the plan.
 */
function continueQuery(replaced: PersistentQuery, next: PersistentQuery): PersistentQuery {
  const { id, isPaused, settings: old } = replaced
  const isReset = ([name]: readonly [string, string]) => name === 'ksql.streams.auto.offset.reset'
  const own = Object.entries(next.settings).filter((entry) => !isReset(entry) && entry[0] !== DEFAULTS_SETTING)
  noteSituation(
    'replacement-has-other-offset-reset',
    Object.entries(old).some((entry) => isReset(entry) && next.settings[entry[0]] !== entry[1]),
  )
  return {
    ...next,
    id,
    isPaused,
    plan: continuePlan(replaced, next),
    settings: { ...old, ...Object.fromEntries(own) },
  }
}

function planSchemas(source: Source, parts: readonly ('key' | 'value')[], replaces: boolean): Effect[] {
  return parts
    .map((part) => recordPartOf(source, part))
    .filter(({ format, columns }) => FORMATS[format.name].usesRegistry && columns.length > 0 && !format.changes)
    .map((part) => ({ kind: 'registerSchema', topic: source.topic, part, replaces }))
}
