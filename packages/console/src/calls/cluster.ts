import { type ConfigSetting, succeeded } from '@ottla/client'
import { listStreamsOwners } from '@ottla/client/internal'
import { expandUnits, HIDDEN_SECRET, healthStatus, isSecretSetting } from '@ottla/operations'
import { z } from 'zod'
import { requireChangeable } from '../service-topic-guard.ts'
import type { SilentBroker } from '../watch/broker-probe.ts'
import { hasController, isAgePartial, isUnhealthy, largestOf, type Sample, sumOf, sumRates } from '../watch/sample.ts'
import { call, listing, name, pageOf, requireController, whole } from './call.ts'
import { withLagTrends } from './charts.ts'
import { groupRow } from './groups.ts'
import { topicRow, withTopicTrend } from './topics.ts'

const TOP_ROWS = 8

const allPartitions = ({ topics }: Sample) =>
  [...topics.values()].flatMap(({ name: topic, partitions }) => partitions.map((one) => ({ topic, ...one })))

/**
 * Returns the rows of the broker list. A broker that is assigned replicas but is missing from the cluster metadata is
 * listed as down, and so is a broker that does not respond.
 */
function brokerRows(sample: Sample, silent: readonly SilentBroker[]) {
  const counts = new Map(sample.brokers.map(({ id }) => [id, { leaders: 0, replicas: 0, outOfSync: 0 }]))
  for (const { partitions } of sample.topics.values()) {
    for (const { leader, replicas, isr } of partitions) {
      for (const id of replicas) {
        const count = counts.get(id) ?? { leaders: 0, replicas: 0, outOfSync: 0 }
        counts.set(id, count)
        count.replicas += 1
        if (id === leader) count.leaders += 1
        if (!isr.includes(id)) count.outOfSync += 1
      }
    }
  }
  return [...counts]
    .sort(([a], [b]) => a - b)
    .map(([id, count]) => {
      const broker = sample.brokers.find((one) => one.id === id)
      const disks = (broker?.directories ?? []).map(({ path, error, totalBytes, usableBytes, replicas }) => {
        const bytes = sumOf(replicas, ({ sizeBytes }) => sizeBytes)
        return { path, error: error?.message, totalBytes, usableBytes, replicas: replicas.length, bytes }
      })
      const address = broker && `${broker.host}:${broker.port}`
      const isListed = broker?.isFenced === false
      const isUnreachable = sample.findings.some(({ problem, node }) => problem === 'broker unreachable' && node === id)
      const isSilent = isListed && silent.some((one) => one.id === id)
      return {
        id,
        address,
        rack: broker?.rack,
        isUp: isListed && !isSilent && !isUnreachable,
        isSilent,
        ...count,
        disks,
      }
    })
}

function replicaBytes({ brokers }: Sample): Map<string, number> {
  const sizes = new Map<string, number>()
  for (const { id, directories } of brokers) {
    for (const one of directories.flatMap(({ replicas }) => replicas)) {
      sizes.set(`${one.topic}/${one.partition}/${id}`, one.sizeBytes)
    }
  }
  return sizes
}

function settingRow({ name, value, source, isReadOnly, isSensitive, synonyms, documentation, since }: ConfigSetting) {
  const base = synonyms.find((one) => one.source === 'default')
  const isChanged = source !== 'default' && (isSensitive || value !== base?.value)
  // A `.ms` setting can inherit its default from a synonym that ends in `.hours` or `.minutes`. That default is shown
  // with its unit.
  const unit = name.endsWith('.ms') ? /\.(hours|minutes)$/.exec(base?.name ?? '')?.[1] : undefined
  const byDefault = unit === undefined ? base?.value : `${base?.value} ${unit}`
  return { name, value, source, isReadOnly, isSensitive, isChanged, byDefault, documentation, since }
}

/** Recognizes the internal topics of other tools, and those of a Streams application, which start with its group id. */
function isAuxiliary(topic: string, groups: ReadonlyMap<string, unknown>): boolean {
  if (/^(__|_confluent)/.test(topic)) return true
  return listStreamsOwners(topic).some((id) => groups.has(id))
}

const resource = { type: z.enum(['topic', 'broker', 'group']), name }

export const clusterReads = {
  overview: call({}, async (context) => {
    const sample = await context.watch.current()
    const topics = [...sample.topics.values()].filter(({ isInternal }) => !isInternal)
    const groups = [...sample.groups.values()]
    const unhealthy = [...sample.topics.values()].flatMap(({ partitions }) => partitions.filter(isUnhealthy))
    const brokers = brokerRows(sample, context.watch.silentBrokers)
    const busiest = topics
      .filter(({ name }) => !isAuxiliary(name, sample.groups))
      .sort((a, b) => (b.rate ?? 0) - (a.rate ?? 0) || b.records - a.records)
      .slice(0, TOP_ROWS)
    const furthest = [...groups].sort((a, b) => b.lag - a.lag).slice(0, TOP_ROWS)
    const isStale = context.watch.failure !== undefined || context.watch.silentBrokers.length > 0
    const isFull = ({ totalBytes = 0, usableBytes = 0 }) => usableBytes < totalBytes / 10
    return {
      clusterId: sample.clusterId,
      sampledAtMs: sample.atMs,
      health: isStale ? 'unknown' : healthStatus(sample.findings, unhealthy.length),
      findings: sample.findings,
      brokers: brokers.length,
      down: brokers.filter(({ isUp }) => !isUp).map(({ id }) => id),
      silent: brokers.filter(({ isSilent }) => isSilent).map(({ id }) => id),
      badDisks: brokers.flatMap(({ id, disks }) =>
        disks.filter((disk) => disk.error || isFull(disk)).map(({ path, error }) => ({ id, path, error })),
      ),
      topics: topics.length,
      partitions: sumOf(topics, ({ partitions }) => partitions.length),
      offline: unhealthy.filter(({ leader }) => leader < 0).length,
      underReplicated: unhealthy.filter(({ leader }) => leader >= 0).length,
      groups: groups.length,
      rate: sumRates(topics),
      bytes: topics.some(({ bytes }) => bytes !== undefined) ? sumOf(topics, ({ bytes }) => bytes) : undefined,
      areBytesPartial: topics.some(({ partitions }) => partitions.some(({ bytes }) => bytes === undefined)),
      hasAllGroups: sample.hasAllGroups,
      lag: sumOf(groups, ({ lag }) => lag),
      isLagPartial: !sample.hasAllGroups || groups.some(({ isLagPartial }) => isLagPartial),
      isAgePartial: !sample.hasAllGroups || groups.some(isAgePartial),
      lagSeconds: largestOf(groups, ({ lagSeconds }) => lagSeconds),
      busiest: busiest.map(topicRow).map(withTopicTrend(context)),
      furthest: await withLagTrends(
        context,
        furthest.map((group) => groupRow(group)),
      ),
    }
  }),

  brokers: call({}, async ({ watch }) => brokerRows(await watch.current(), watch.silentBrokers)),

  quorum: call({}, async ({ client, watch }) => {
    await requireController(watch)
    const { leaderId, highWatermark, voters, observers } = await client.admin.quorum.describe()
    return [...voters, ...observers].map(({ id, logEndOffset }, index) => ({
      id,
      role: index >= voters.length ? 'observer' : id === leaderId ? 'leader' : 'voter',
      lag: Math.max(0, highWatermark - logEndOffset),
    }))
  }),

  unhealthy: call(listing, async ({ watch }, query) => {
    const sample = await watch.current()
    const all = allPartitions(sample)
    const notPreferred = all.filter(({ leader, replicas, isr }) => leader !== replicas[0] && isr.includes(replicas[0]!))
    const page = pageOf(all.filter(isUnhealthy), { ...query, sort: query.sort || 'leader' }, (row) => row.topic)
    return { ...page, notPreferred: notPreferred.length, isStale: !hasController(sample) }
  }),

  moves: call({}, async ({ client, watch }) => {
    await requireController(watch)
    const [moves, sample] = await Promise.all([client.admin.partitions.moves(), watch.current()])
    const sizes = moves.length === 0 ? new Map<string, number>() : replicaBytes(sample)
    const rows = moves.slice(0, 200).map((move) => {
      const { topic, partition, adding } = move
      const bytes = sample.topics.get(topic)?.partitions[partition]?.bytes ?? 0
      const copied = sumOf(adding, (id) => Math.min(bytes, sizes.get(`${topic}/${partition}/${id}`) ?? 0))
      return { ...move, copied, bytes: bytes * adding.length }
    })
    return { rows, total: moves.length }
  }),

  settings: call({ ...resource, ...listing, all: z.stringbool().default(false) }, async ({ client }, query) => {
    const options = { includeSynonyms: true, includeDocumentation: true, includeTimes: true }
    const [described] = succeeded(
      await client.admin.configs.describe([{ type: query.type, name: query.name }], options),
    )
    const rows = described!.settings.map(settingRow).filter((row) => query.all || query.q !== '' || row.isChanged)
    return pageOf(rows, { ...query, sort: query.sort || 'name' }, (row) => row.name)
  }),

  /** Returns matching topic and group names for the global search box. */
  find: call({ q: listing.q }, async ({ watch }, { q }) => {
    const { topics, groups } = await watch.current()
    const best = (names: Iterable<string>) => {
      const rows = [...names].map((name) => ({ name, length: name.length }))
      const page = pageOf(rows, { q, sort: 'length', page: 0 }, (row) => row.name)
      return page.rows.slice(0, 6).map((row) => row.name)
    }
    return { topics: best(topics.keys()), groups: best(groups.keys()) }
  }),

  audit: call(listing, async ({ audit, user }, query) =>
    pageOf(audit.entriesOf(user), query, (row) => `${row.action} ${row.details} ${row.outcome}`),
  ),
}

export const clusterChanges = {
  /** Changes a setting. A duration or size may have a unit. A `null` value resets it to the default. */
  'change-setting': call(
    { ...resource, setting: name, value: z.string().nullable() },
    async ({ client }, { type, name, setting, value }) => {
      if (type === 'topic') await requireChangeable(client, name)
      succeeded(
        await client.admin.configs.alter([
          {
            resource: { type, name },
            changes: [
              value === null
                ? { name: setting, operation: 'delete' }
                : { name: setting, operation: 'set', value: expandUnits(setting, value) },
            ],
          },
        ]),
      )
    },
    (input) => (isSecretSetting(input.setting) ? { ...input, value: HIDDEN_SECRET } : input),
  ),

  /** Reassigns a partition. Without `replicas`, cancels the reassignment in progress. */
  'move-partition': call(
    { topic: name, partition: whole, replicas: z.array(whole).min(1).optional() },
    async ({ client }, { topic, partition, replicas }) => {
      succeeded(await client.admin.partitions.move([{ topic, partition, replicas }]))
    },
  ),

  'elect-preferred-leaders': call({}, async ({ client }) => {
    const outcomes = await client.admin.partitions.electLeaders('preferred')
    succeeded(outcomes.filter(({ error }) => !/NOT_NEEDED|NOT_AVAILABLE/.test(error?.errorName ?? '')))
  }),
}
