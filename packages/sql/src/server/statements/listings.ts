import type { Client } from '@ottla/client'
import type { Catalog } from '../../catalog/catalog.ts'
import type { Source } from '../../catalog/source.ts'
import { SqlError, suggestName } from '../../errors.ts'
import type { FunctionCatalog } from '../../functions/catalog.ts'
import type { SourceType, StatementOf } from '../../syntax/statement.ts'
import { compileTopicPatterns } from '../cluster/caller.ts'
import { listWeakenings } from '../settings/defaults.ts'
import { type Entity, toSchemaInfo } from './entity.ts'
import type { Session } from './session.ts'

export function sourcesOf(catalog: Catalog, type: SourceType): Source[] {
  return [...catalog.sources.values()]
    .filter((source) => source.type === type)
    .sort((a, b) => (a.name < b.name ? -1 : 1))
}

export function listSources(catalog: Catalog, type: SourceType): Entity {
  const field = type === 'STREAM' ? 'streams' : 'tables'
  const sources = sourcesOf(catalog, type).map(({ name, topic, keyFormat, valueFormat, window }) => ({
    type,
    name,
    topic,
    keyFormat: keyFormat.name,
    valueFormat: valueFormat.name,
    isWindowed: window !== undefined,
  }))
  return { '@type': field, [field]: sources }
}

/** Lists the topics that the user's ACLs let him see. */
export async function listTopics(
  { isAll, isExtended }: StatementOf<'showTopics'>,
  { caller: { client }, settings }: Session,
): Promise<Entity> {
  const hidden = isAll ? [] : compileTopicPatterns(settings, 'ksql.hidden.topics')
  const topics = (await client.admin.topics.list())
    .filter(({ name }) => !hidden.some((pattern) => pattern.test(name)))
    .map(({ name, partitions }) => ({ name, replicaInfo: partitions.map(({ replicas }) => replicas.length) }))
  if (!isExtended) return { '@type': 'kafka_topics', topics }
  const groups = await listAssignedTopics(client)
  const withCounts = topics.map((topic) => {
    const counts = groups.map((members) => members.filter((assigned) => assigned.has(topic.name)).length)
    return {
      ...topic,
      consumerCount: counts.reduce((sum, count) => sum + count, 0),
      consumerGroupCount: counts.filter((count) => count > 0).length,
    }
  })
  return { '@type': 'kafka_topics_extended', topics: withCounts }
}

/** Returns the assigned topics of each member of each group that the user may describe. */
async function listAssignedTopics({ admin: { groups } }: Client): Promise<Set<string>[][]> {
  const described = await groups.describeAll((await groups.list()).map(({ groupId }) => groupId))
  return described.flatMap((group) =>
    group.error === undefined
      ? [group.members.map(({ assignment }) => new Set(assignment.map(({ topic }) => topic)))]
      : [],
  )
}

export function listFunctions(functions: FunctionCatalog): Entity {
  return {
    '@type': 'function_names',
    functions: functions.list().map(({ name, kind, category }) => ({ name, type: kind.toUpperCase(), category })),
  }
}

export function describeFunction(functions: FunctionCatalog, wanted: string): Entity {
  const found = functions.describe(wanted)
  if (found === undefined) {
    const hint =
      suggestName(
        wanted,
        functions.list().map(({ name }) => name),
      ) ?? 'SHOW FUNCTIONS lists the existing ones.'
    throw new SqlError('unknown-function', `There is no function ${wanted}.`, { hint })
  }
  const { name, description, author, version, path, kind, overloads } = found
  const variants = overloads.map((overload) => ({
    arguments: overload.arguments.map((argument) => ({
      name: argument.name,
      type: argument.type,
      description: [argument.isOptional && 'optional', argument.isConstant && 'constant'].filter(Boolean).join(', '),
      isVariadic: argument.isVariadic,
    })),
    returnType: overload.returnType,
    description: overload.signature,
  }))
  return {
    '@type': 'describe_function',
    name,
    description,
    author,
    version,
    path,
    type: kind.toUpperCase(),
    functions: variants,
  }
}

export function listViews({ views }: Catalog): Entity {
  return {
    '@type': 'views',
    views: [...views.keys()]
      .sort()
      .map((name) => ({ name, statement: views.get(name)!.statement, sources: views.get(name)!.sources })),
  }
}

export function listTypes({ types }: Catalog): Entity {
  return {
    '@type': 'type_list',
    types: Object.fromEntries([...types].map(([name, type]) => [name, toSchemaInfo(type)])),
  }
}

export function listProperties({ settings }: Session): Entity {
  const properties = settings.list().map(({ name, value }) => ({ name, scope: 'KSQL', value }))
  const weakenings = listWeakenings(settings.forPlans)
  const defaultProperties = properties.map(({ name }) => name).filter((name) => !settings.isGiven(name))
  return {
    '@type': 'properties',
    properties,
    overwrittenProperties: Object.keys(settings.overrides),
    ...(weakenings.length > 0 && { weakenings }),
    defaultProperties,
  }
}
