import { type Client, type ConfigSetting, type OngoingMove, type PartitionDescription, succeeded } from '@ottla/client'
import { compareText } from '@ottla/operations'
import { KafkaError, ZERO_UUID } from '@ottla/protocol'
import { print } from '../../output/print-text.ts'
import type { Flags } from '../runner/flags.ts'

interface Partition extends PartitionDescription {
  readonly move: OngoingMove | undefined
  readonly minInSync: number
}

const filters: Readonly<Record<string, (partition: Partition) => boolean>> = {
  'under-replicated-partitions': (partition) => partition.isr.length < replicationFactorOf(partition),
  'unavailable-partitions': ({ leader }) => leader < 0,
  'under-min-isr-partitions': ({ leader, isr, minInSync }) => leader < 0 || isr.length < minInSync,
  'at-min-isr-partitions': ({ isr, minInSync }) => isr.length === minInSync,
}
export const PARTITION_FILTERS = Object.keys(filters)

/** Runs `kafka-topics --describe`, which prints one line per topic and one per partition. */
export async function describeTopics(client: Client, names: readonly string[], flags: Flags): Promise<void> {
  if (names.length === 0) return
  const [topics, configs, moves] = await Promise.all([
    client.admin.topics.describe(names).then(succeeded),
    client.admin.configs.describe(names.map((name) => ({ type: 'topic', name }))).then(succeeded),
    movesOf(client),
  ])
  const chosen = PARTITION_FILTERS.filter((name) => flags.has(name))
  for (const [index, name] of names.entries()) {
    const { id = ZERO_UUID, partitions: described } = topics[index]!
    const { settings } = configs[index]!
    const minInSync = Number(settings.find((setting) => setting.name === 'min.insync.replicas')?.value ?? 1)
    const partitions = described
      .map((one) => ({ ...one, minInSync, move: moves.get(`${name} ${one.partition}`) }))
      .sort((left, right) => left.partition - right.partition)
    const overrides = settings.filter(({ source }) => source !== 'default')
    if (flags.has('topics-with-overrides')) {
      if (overrides.length > 0) print(topicLine(name, id, partitions, overrides))
      continue
    }
    if (chosen.length === 0) print(topicLine(name, id, partitions, overrides))
    for (const partition of partitions) {
      if (chosen.length === 0 || chosen.some((filter) => filters[filter]!(partition)))
        print(partitionLine(name, partition))
    }
  }
}

/** Lists reassignments in progress. Returns none if the user may describe topics but not list reassignments. */
async function movesOf(client: Client): Promise<Map<string, OngoingMove>> {
  try {
    return new Map((await client.admin.partitions.moves()).map((move) => [`${move.topic} ${move.partition}`, move]))
  } catch (error) {
    const isDenied = error instanceof KafkaError && /CLUSTER_AUTHORIZATION|UNSUPPORTED_VERSION/.test(error.errorName)
    if (isDenied) return new Map()
    throw error
  }
}

function replicationFactorOf({ replicas, move }: Partition): number {
  return move === undefined ? replicas.length : move.replicas.length - move.adding.length
}

function topicLine(
  name: string,
  id: string,
  partitions: readonly Partition[],
  overrides: readonly ConfigSetting[],
): string {
  const configs = overrides.map((setting) => `${setting.name}=${setting.value}`).sort(compareText)
  return fields({
    Topic: name,
    ...(id !== ZERO_UUID && { TopicId: id }),
    PartitionCount: partitions.length,
    ReplicationFactor: replicationFactorOf(partitions[0]!),
    Configs: configs,
  })
}

function partitionLine(name: string, one: Partition): string {
  return `\t${fields({
    Topic: name,
    Partition: one.partition,
    Leader: one.leader < 0 ? 'none' : one.leader,
    Replicas: one.replicas,
    Isr: one.isr,
    ...(one.move && { 'Adding Replicas': one.move.adding, 'Removing Replicas': one.move.removing }),
    Elr: one.eligibleLeaders ?? 'N/A',
    LastKnownElr: one.lastKnownEligibleLeaders ?? 'N/A',
  })}`
}

function fields(values: Readonly<Record<string, string | number | readonly unknown[]>>): string {
  return Object.entries(values)
    .map(([name, value]) => `${name}: ${value}`)
    .join('\t')
}
