import { randomUUID } from 'node:crypto'
import { decodeResponse } from '@ottla/protocol'
import { findCoordinatorApi, listGroupsApi, offsetCommitApi, offsetFetchApi } from '@ottla/protocol/messages'
import { BrokerProcess } from '@ottla/rig'
import { type Contestant, makeTopic, measured, withContestants } from '../contest.ts'
import { type BenchMember, ClassicMember, ConsumerMember } from '../load/group-members.ts'
import { framed, Pipeline, throwIfFailed, untilServed } from '../load/pipeline.ts'
import { type CommonOptions, chooseRows, inTurn, settingsOf } from '../options.ts'
import type { Column, Round } from '../report.ts'
import { Latencies } from '../statistics.ts'

export interface GroupsOptions extends CommonOptions {
  readonly members: number
  readonly groups: number
  readonly commits: number
  readonly only?: readonly string[]
}

export const groupsColumns: readonly Column[] = [
  { measure: 'settledMs', title: 'settled ms', digits: 0, better: 'less' },
  { measure: 'loadedMs', title: 'loaded ms', digits: 0, better: 'less' },
  { measure: 'perSecond', title: 'per s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'cpuSeconds', title: 'CPU s', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

const commitVersion = 8
const fetchVersion = 8
const listVersion = 4
const topics = 10
const partitionsPerTopic = 100
const offsetsPerGroup = 10
const pipelines = 10
const inFlight = 10

const allSettings = {
  'group.initial.rebalance.delay.ms': '0',
  // Kafka 3.9 needs this setting for the consumer protocol. Kafka 4 and Ottla enable that protocol by default.
  'group.coordinator.rebalance.protocols': 'classic,consumer',
  // Allow an unusually short heartbeat interval.
  'group.consumer.min.heartbeat.interval.ms': '10',
}

interface Row {
  readonly name: string
  /** Set if this benchmark restarts the broker, which makes per-process resource figures meaningless. */
  readonly restarts?: true
  run(contestant: Contestant, options: GroupsOptions): Promise<Round['measures']>
}

/** Benchmarks the group coordinator: rebalances, offset commits, loading and listing groups. */
export async function benchGroups(options: GroupsOptions, onRound: (round: Round) => void): Promise<void> {
  const chosen = chooseRows(rows(options), options)
  const contest = async (contestants: readonly Contestant[]) => {
    for (const { target } of contestants) {
      const pipeline = await Pipeline.open(target)
      const asked = () => pipeline.ask(findCoordinatorApi, 4, { keyType: 0, coordinatorKeys: ['bench'] })
      await untilServed(asked, ({ coordinators }) => coordinators[0]!.errorCode)
      pipeline.close()
    }
    for (const { name, run, restarts } of chosen) {
      for (const contestant of contestants) await run(contestant, warmUp(options))
      for (let round = 0; round < options.rounds; round++) {
        for (const contestant of inTurn(contestants, round)) {
          const work = () => run(contestant, options)
          const measures = restarts ? await work() : await withUse(contestant, work)
          onRound({ row: name, broker: contestant.name, measures })
        }
      }
    }
  }
  await withContestants(options, contest, { ...allSettings, ...settingsOf(options) })
}

async function withUse(contestant: Contestant, work: () => Promise<Round['measures']>): Promise<Round['measures']> {
  const { result, use } = await measured(contestant, work)
  return { ...use, ...result }
}

function rows({ members, groups }: GroupsOptions): Row[] {
  const partitions = topics * partitionsPerTopic
  return [
    {
      name: `classic: ${members} members, ${partitions} partitions`,
      run: (contestant, options) => settle(contestant, options, ClassicMember),
    },
    {
      name: `consumer: ${members} members, ${partitions} partitions`,
      run: (contestant, options) => settle(contestant, options, ConsumerMember),
    },
    { name: 'offset commits', run: commits },
    { name: `ListGroups of ${groups}`, run: list },
    { name: `a start with ${groups} groups, ${groups * offsetsPerGroup} offsets`, run: load, restarts: true },
  ]
}

function warmUp(options: GroupsOptions): GroupsOptions {
  return { ...options, commits: options.commits / 2 }
}

type MemberKind = new (pipeline: Pipeline, plan: ConstructorParameters<typeof ClassicMember>[1]) => BenchMember

/** Measures the time from the last member's arrival until the group is stable and all partitions are assigned. */
async function settle(
  contestant: Contestant,
  { members: count }: GroupsOptions,
  Member: MemberKind,
): Promise<{ settledMs: number }> {
  const names = await topicsOf(contestant)
  const plan = { group: `settle-${randomUUID()}`, topics: names, partitionsPerTopic }
  const opened = await Promise.all(Array.from({ length: count }, () => Pipeline.open(contestant.target)))
  const members = opened.map((pipeline) => new Member(pipeline, plan))
  let isOver = false
  let fail: (error: unknown) => void = () => {}
  const failed = new Promise<never>((_, reject) => {
    fail = reject
  })
  const lives: Promise<void>[] = []
  const begin = (member: BenchMember) => {
    const life = member.live(() => isOver)
    life.catch(fail)
    lives.push(life)
  }
  const isShared = (some: readonly BenchMember[]) => {
    const owned = some.map((member) => member.owned ?? Number.NaN)
    const sum = owned.reduce((total, one) => total + one, 0)
    return sum === names.length * partitionsPerTopic && Math.max(...owned) - Math.min(...owned) <= 1
  }
  const everyone = async () => {
    const [last, ...first] = members
    for (const member of first) begin(member)
    await spin(() => isShared(first))
    const startedAt = performance.now()
    begin(last!)
    await spin(() => isShared(members))
    return { settledMs: performance.now() - startedAt }
  }
  try {
    return await Promise.race([everyone(), failed])
  } finally {
    isOver = true
    await Promise.allSettled(lives)
    for (const pipeline of opened) pipeline.close()
  }
}

async function spin(isSo: () => boolean): Promise<void> {
  while (!isSo()) await new Promise((resolve) => setTimeout(resolve, 2))
}

const madeTopics = new Map<Contestant, string[]>()

async function topicsOf(contestant: Contestant): Promise<string[]> {
  let names = madeTopics.get(contestant)
  if (names === undefined) {
    names = []
    for (let topic = 0; topic < topics; topic++) names.push(await makeTopic(contestant, partitionsPerTopic))
    madeTopics.set(contestant, names)
  }
  return names
}

/** Measures offset commits by groups without members, each with one commit in flight. */
async function commits(contestant: Contestant, { commits: wanted }: GroupsOptions) {
  const [topic] = await topicsOf(contestant)
  const latencies = new Latencies()
  const opened = await Promise.all(Array.from({ length: pipelines }, () => Pipeline.open(contestant.target)))
  let left = wanted
  const startedAt = performance.now()
  const drive = (pipeline: Pipeline, group: string) =>
    new Promise<void>((resolve, reject) => {
      const frame = framed(offsetCommitApi, commitVersion, commitOf(group, topic!, 1))
      const next = () => {
        if (left-- <= 0) return resolve()
        const sentAt = performance.now()
        pipeline.send(frame, (answer) => {
          latencies.add(performance.now() - sentAt)
          const { topics } = decodeResponse(offsetCommitApi, commitVersion, answer)
          const { errorCode } = topics[0]!.partitions[0]!
          if (errorCode !== 0) return reject(new Error(`OffsetCommit: ${errorCode}`))
          next()
        })
      }
      next()
    })
  try {
    await Promise.race([
      Promise.all(
        opened.flatMap((pipeline, index) =>
          Array.from({ length: inFlight }, (_, place) => drive(pipeline, `commits-${index}-${place}`)),
        ),
      ),
      ...opened.map((pipeline) => pipeline.failed),
    ])
    const seconds = (performance.now() - startedAt) / 1000
    return { perSecond: wanted / seconds, ...latencies.summary() }
  } finally {
    for (const pipeline of opened) pipeline.close()
  }
}

function commitOf(groupId: string, topic: string, offsets: number) {
  const partitions = Array.from({ length: offsets }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: 1_234_567,
    committedLeaderEpoch: 0,
    committedMetadata: '',
  }))
  return { groupId, generationIdOrMemberEpoch: -1, memberId: '', topics: [{ name: topic, partitions }] }
}

const filled = new Set<Contestant>()

/** Creates the groups for the listing and loading benchmarks, once per broker. */
async function fillGroups(contestant: Contestant, groups: number): Promise<void> {
  if (filled.has(contestant)) return
  filled.add(contestant)
  const [topic] = await topicsOf(contestant)
  const pipeline = await Pipeline.open(contestant.target)
  const pending: Promise<void>[] = []
  for (let group = 0; group < groups; group++) {
    const request = commitOf(`filled-${group}`, topic!, offsetsPerGroup)
    const answered = pipeline.ask(offsetCommitApi, commitVersion, request)
    pending.push(answered.then(({ topics: [one] }) => throwIfFailed(one!.partitions[0]!.errorCode, 'OffsetCommit')))
    if (pending.length === 100) await Promise.all(pending.splice(0))
  }
  await Promise.all(pending)
  pipeline.close()
}

async function list(contestant: Contestant, { groups }: GroupsOptions) {
  await fillGroups(contestant, groups)
  const pipeline = await Pipeline.open(contestant.target)
  const latencies = new Latencies()
  try {
    for (let times = 0; times < 20; times++) {
      const startedAt = performance.now()
      const answer = await pipeline.ask(listGroupsApi, listVersion, { statesFilter: [] })
      latencies.add(performance.now() - startedAt)
      throwIfFailed(answer.errorCode, 'ListGroups')
      if (answer.groups.length < groups) throw new Error(`${answer.groups.length} groups of ${groups}`)
    }
    return latencies.summary()
  } finally {
    pipeline.close()
  }
}

/** Measures the time from a restarted broker's first response until all groups' offsets are loaded. */
async function load(contestant: Contestant, { groups }: GroupsOptions) {
  await fillGroups(contestant, groups)
  const { target } = contestant
  if (!(target instanceof BrokerProcess)) throw new Error('this row starts brokers itself and takes no --bootstrap')
  await target.kill()
  await target.start()
  const startedAt = performance.now()
  const pipeline = await Pipeline.open(target)
  try {
    // Query a sample of the groups. The broker returns a retriable error while a group's offsets partition is loading.
    for (let group = 0; group < groups; group += 97) {
      const asked = { groups: [{ groupId: `filled-${group}`, topics: null }] }
      const answer = await untilServed(
        () => pipeline.ask(offsetFetchApi, fetchVersion, asked),
        (found) => found.groups[0]!.errorCode,
      )
      const found = answer.groups[0]!.topics[0]?.partitions.length ?? 0
      if (found !== offsetsPerGroup) throw new Error(`filled-${group} has ${found} offsets`)
    }
    return { loadedMs: performance.now() - startedAt }
  } finally {
    pipeline.close()
  }
}
