import type { Client, TopicPartition } from '@ottla/client'
import { hurryCommits, listObstacles } from '../client-waits.ts'
import type { Settings } from '../options.ts'
import { only, type TestContext } from '../test-context.ts'
import { type Condition, expectThat, type WaitOptions } from '../waiting.ts'
import { counted, listed, shown } from './test-record.ts'

/** A group's position and lag in one partition. */
export interface GroupOffset extends TopicPartition {
  /**
   * The committed offset, or `undefined` if the partition is assigned but has no commit. For a share group, the start
   * offset.
   */
  readonly committed: number | undefined
  /**
   * The number of records that the group has not consumed yet, excluding transaction markers and aborted records. For a
   * share group, the number of records that are neither accepted nor archived.
   */
  readonly lag: number
}

interface Description {
  readonly isShare: boolean
  readonly state: string
  readonly members: readonly { readonly clientId: string; readonly assignment: readonly TopicPartition[] }[]
}

type Position = TopicPartition & { readonly offset?: number | undefined; readonly lag?: number | undefined }

/** A test's view of a consumer group or share group. */
export class TestGroup {
  /** The id of the group. */
  readonly id: string
  readonly #context: TestContext

  /** @internal */
  constructor(context: TestContext, id: string) {
    this.#context = context
    this.id = id
  }

  /** Returns the offset and lag of each partition that the group has committed or is assigned. */
  async offsets(): Promise<GroupOffset[]> {
    const client = await this.#context.client()
    const { members = [], isShare = false } = (await describeGroup(client, this.id)) ?? {}
    const positions = isShare ? await sharePositions(client, this.id) : await client.admin.groups.committed(this.id)
    const places = new Map<string, Position>()
    for (const one of [...members.flatMap(({ assignment }) => assignment), ...positions]) {
      places.set(`${one.topic} ${one.partition}`, one)
    }
    const sorted = [...places.values()].sort((a, b) => a.topic.localeCompare(b.topic) || a.partition - b.partition)
    return Promise.all(
      sorted.map(async ({ topic, partition, offset, lag }) => ({
        topic,
        partition,
        committed: offset,
        lag: lag ?? (await lagOf(client, { topic, partition }, offset)),
      })),
    )
  }

  /**
   * Sets group settings, even before the group exists.
   *
   * @example
   * ```ts
   * import type { TestKafka } from '@ottla/testing'
   *
   * declare const kafka: TestKafka
   * await kafka.group('mailers').configure({ 'share.auto.offset.reset': 'earliest', 'share.delivery.count.limit': 2 })
   * ```
   */
  async configure(settings: Settings): Promise<void> {
    const { admin } = await this.#context.client()
    const changes = Object.entries(settings).map(([name, value]) => ({
      name,
      value: String(value),
      operation: 'set' as const,
    }))
    only(await admin.configs.alter([{ resource: { type: 'group', name: this.id }, changes }]))
  }

  /**
   * Waits until the group has committed every record of its partitions, or a share group has finished every record.
   * Meanwhile, the group's consumers of `@ottla/client` in this process auto-commit without waiting for their interval.
   */
  expectCaughtUp(options?: WaitOptions): Promise<GroupOffset[]> {
    return expectThat(this.isCaughtUp(options))
  }

  /** Waits until the group is stable with this many members. */
  expectMembers(count: number, { timeout = this.#context.timeout }: WaitOptions = {}): Promise<void> {
    const look = async () => {
      const { state = 'unknown to the broker', members = [] } =
        (await describeGroup(await this.#context.client(), this.id)) ?? {}
      return {
        holds: members.length === count && (count === 0 || state === 'Stable'),
        value: undefined,
        explain: () =>
          `Expected group ${this.id} to be stable with ${counted(count, 'member')}\n` +
          `It is ${state} with ${counted(members.length, 'member')}${listed(members, ({ clientId }) => shown(clientId))}`,
      }
    }
    return expectThat({ timeout, look })
  }

  /** @internal */
  isCaughtUp({ timeout = this.#context.timeout }: WaitOptions = {}): Condition<GroupOffset[]> {
    const line = ({ topic, partition, committed, lag }: GroupOffset) =>
      `${topic}-${partition} committed=${committed ?? 'nothing'} lag=${lag}`
    const look = async () => {
      const offsets = await this.offsets()
      const { clusterId } = (await this.#context.client()).cluster.metadata
      if (offsets.some(({ lag }) => lag > 0)) void hurryCommits(clusterId, this.id)
      const obstacles = describeObstacles(listObstacles(clusterId, this.id))
      const found = offsets.length === 0 ? '\nIt has no assigned partitions and no commits' : listed(offsets, line)
      return {
        holds: offsets.length > 0 && offsets.every(({ lag }) => lag === 0),
        value: offsets,
        explain: (isNot: boolean) =>
          `Expected group ${this.id} ${isNot ? 'not ' : ''}to be caught up${found}${obstacles}`,
      }
    }
    return { timeout, look }
  }
}

function describeObstacles(lines: readonly string[]): string {
  if (lines.length === 0) return ''
  const advice = "To set a held record aside, throw a BadRecordError, or call kafka.clock.advance('10m')"
  return `\nIts handler waits${listed(lines, (line) => line)}\n${advice}`
}

/** Returns `undefined` for a group that does not exist yet. */
export async function describeGroup({ admin }: Client, groupId: string): Promise<Description | undefined> {
  const isMissing = (outcomes: readonly { readonly error: { readonly errorName: string } | undefined }[]) =>
    outcomes[0]?.error?.errorName === 'GROUP_ID_NOT_FOUND'
  const outcomes = await admin.groups.describeAll([groupId])
  const consumerGroup = isMissing(outcomes) ? undefined : only(outcomes)
  if (consumerGroup !== undefined && consumerGroup.state !== 'Dead') return { ...consumerGroup, isShare: false }
  // List first, because describing a share group fails on a broker that does not support them.
  if (!(await admin.groups.list({ types: ['Share'] })).some((group) => group.groupId === groupId)) return undefined
  const shared = await admin.groups.share.describe([groupId])
  const shareGroup = isMissing(shared) ? undefined : only(shared)
  return shareGroup && { ...shareGroup, isShare: true }
}

/**
 * Returns a share group's start offset and lag for each partition. Both are missing for a partition that the group has
 * not started to consume.
 */
async function sharePositions({ admin }: Client, groupId: string): Promise<Position[]> {
  return only(await admin.groups.share.offsets([{ groupId }])).offsets.map((outcome) => {
    const { topic, partition, startOffset, lag } = only([outcome])
    return startOffset < 0 ? { topic, partition } : { topic, partition, offset: startOffset, lag }
  })
}

async function lagOf(client: Client, place: TopicPartition, committed = 0): Promise<number> {
  const { earliest } = await client.admin.partitions.bounds({ topic: place.topic, partition: place.partition })
  const from = Math.max(earliest, committed)
  let lag = 0
  for await (const batch of client.read({ ...place, from, until: 'end', isolation: 'read-committed' }).batches()) {
    lag += batch.length
  }
  return lag
}
