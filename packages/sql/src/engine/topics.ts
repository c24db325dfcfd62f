import type { Source } from '../catalog/source.ts'
import { hasSinkConnector } from '../catalog/table-connector.ts'
import { SqlError } from '../errors.ts'
import type { Properties } from '../plan/properties.ts'
import { formatName } from '../syntax/format-expression.ts'
import type { Cluster, TopicState } from './cluster.ts'
import type { Effect } from './effects.ts'

/** Generated and printed rows must not fill the disk. A generator continues from its last record, so that never expires. */
const LIMITED_BY_SIZE = { 'retention.ms': '-1', 'retention.bytes': String(2 ** 30), 'segment.bytes': String(2 ** 27) }

export async function requireTopic({ name, topic }: Source, cluster: Cluster): Promise<TopicState> {
  const state = await cluster.describeTopic(topic)
  if (state !== undefined) return state
  throw new SqlError('invalid-topic', `The topic ${topic} of ${formatName(name)} no longer exists.`)
}

/** Checks that the topics of a query exist, and that joined ones have the same number of partitions. */
export async function checkSourceTopics(
  {
    sources,
    copartitioned,
  }: { readonly sources: readonly Source[]; readonly copartitioned: readonly (readonly [Source, Source])[] },
  cluster: Cluster,
): Promise<void> {
  const counts = new Map(
    await Promise.all(
      sources.map(async (source) => [source.name, (await requireTopic(source, cluster)).partitions] as const),
    ),
  )
  for (const pair of copartitioned) {
    const [left, right] = pair.map(({ name }) => counts.get(name))
    if (left === right) continue
    const [leftName, rightName] = pair.map(({ name }) => formatName(name))
    throw new SqlError(
      'partition-mismatch',
      `${leftName} has ${left} partitions and ${rightName} has ${right}, but a join needs equal counts.`,
      {
        hint: `Join a copy instead: CREATE ${pair[1].type} ... WITH (PARTITIONS=${left}) AS SELECT * FROM ${rightName};`,
      },
    )
  }
}

/** Returns the creation of a source's topic if it is missing. An existing topic must agree with the statement's properties. */
export async function planTopic(
  source: Source,
  properties: Properties,
  defaults: Partial<TopicState>,
  cluster: Cluster,
): Promise<Effect[]> {
  const { topic: name, type, window } = source
  const cleanup = type === 'STREAM' ? 'delete' : window === undefined ? 'compact' : 'compact,delete'
  const wanted = {
    PARTITIONS: properties.integer('PARTITIONS', 1),
    REPLICAS: properties.integer('REPLICAS', -1, 32_767),
    RETENTION_MS: properties.integer('RETENTION_MS', -1, Number.MAX_SAFE_INTEGER),
  }
  if (wanted.RETENTION_MS !== undefined && cleanup === 'compact') {
    throw properties.invalid(
      'RETENTION_MS',
      'does not apply to a table without windows, whose topic keeps the latest record of every key.',
    )
  }
  const existing = await cluster.describeTopic(name)
  if (existing !== undefined) {
    if (wanted.RETENTION_MS !== undefined && existing.hiddenRetentionOf !== undefined) {
      const text = `RETENTION_MS cannot be compared with that of the existing topic: ${describeHiddenRetention(name)}.`
      throw new SqlError('invalid-topic', text, { hint: 'Grant that permission, or remove the property.' })
    }
    const actual = { PARTITIONS: existing.partitions, REPLICAS: existing.replicas, RETENTION_MS: existing.retentionMs }
    for (const property of ['PARTITIONS', 'REPLICAS', 'RETENTION_MS'] as const) {
      const isFree =
        wanted[property] === undefined ||
        actual[property] === undefined ||
        (property === 'REPLICAS' && wanted.REPLICAS! <= existing.replicas)
      if (isFree || wanted[property] === actual[property]) continue
      throw new SqlError('invalid-topic', `The topic ${name} exists already, with ${property}=${actual[property]}.`, {
        position: properties.positionOf(property),
        hint: 'Remove the property.',
      })
    }
    return []
  }
  const partitions = wanted.PARTITIONS ?? defaults.partitions
  if (partitions === undefined) {
    throw new SqlError('invalid-topic', `The topic ${name} does not exist.`, {
      position: properties.positionOf('KAFKA_TOPIC'),
      hint: 'To create it, add PARTITIONS=1 or more to the WITH clause.',
    })
  }
  const retentionMs = cleanup === 'compact' ? undefined : (wanted.RETENTION_MS ?? defaults.retentionMs)
  if (cleanup !== 'compact' && retentionMs === undefined && defaults.hiddenRetentionOf !== undefined) {
    const text = `The topic ${name} cannot inherit its retention: ${describeHiddenRetention(defaults.hiddenRetentionOf)}.`
    throw new SqlError('invalid-topic', text, {
      hint: 'Grant that permission, or set RETENTION_MS in the WITH clause.',
    })
  }
  const configs = {
    'cleanup.policy': cleanup,
    ...(retentionMs !== undefined && { 'retention.ms': String(retentionMs) }),
    ...(source.connector && !hasSinkConnector(source) && LIMITED_BY_SIZE),
  }
  const replicas = wanted.REPLICAS ?? defaults.replicas
  return [
    { kind: 'createTopic', topic: { name, partitions, replicas: replicas === -1 ? undefined : replicas, configs } },
  ]
}

function describeHiddenRetention(topic: string): string {
  return `neither the SQL server's login nor yours has DescribeConfigs on the topic ${topic}`
}
