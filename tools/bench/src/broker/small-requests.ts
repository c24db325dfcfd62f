import { randomUUID } from 'node:crypto'
import { decodeResponse } from '@ottla/protocol'
import { fetchApi, findCoordinatorApi, heartbeatApi, offsetCommitApi } from '@ottla/protocol/messages'
import { orderEvent } from '../connect/order-events.ts'
import { type Contestant, makeTopic, measured, withContestants } from '../contest.ts'
import { ClassicMember } from '../load/group-members.ts'
import { framed, Pipeline, throwIfFailed, untilServed } from '../load/pipeline.ts'
import { type CommonOptions, inTurn, settingsOf } from '../options.ts'
import type { Column, Round } from '../report.ts'

export interface SmallRequestsOptions extends CommonOptions {
  readonly clients: number
  readonly requests: number
  readonly warmUps: number
  readonly only?: readonly string[]
}

export const smallRequestsColumns: readonly Column[] = [
  { measure: 'perSecond', title: 'requests/s', digits: 0, better: 'more' },
  { measure: 'cpuUs', title: 'broker CPU µs each', digits: 1, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

/** Sets a benchmark up on its connections, and returns a function that sends `count` requests on each of them. */
type Prepare = (contestant: Contestant, pipelines: readonly Pipeline[]) => Promise<(count: number) => Promise<unknown>>

const rows: Readonly<Record<string, Prepare>> = { heartbeat: heartbeats, commit: commits, fetch: waitingFetches }
export const smallRequestsRows = Object.keys(rows)

const HEARTBEAT_VERSION = 4
const COMMIT_VERSION = 8
const FETCH_VERSION = 12
const PARTITIONS_PER_COMMIT = 3

/** Benchmarks the requests that consumers send all day. Each client has its own connection and one request in flight. */
export async function benchSmallRequests(
  options: SmallRequestsOptions,
  onRound: (round: Round) => void,
): Promise<void> {
  const count = Math.ceil(options.requests / options.clients)
  const total = count * options.clients
  const run = async (contestant: Contestant, prepare: Prepare) => {
    const pipelines = await Promise.all(Array.from({ length: options.clients }, () => Pipeline.open(contestant.target)))
    try {
      const send = await prepare(contestant, pipelines)
      const { result: seconds, use } = await measured(contestant, async () => {
        const startMs = performance.now()
        await send(count)
        return (performance.now() - startMs) / 1000
      })
      const cpuUs = use.cpuSeconds === undefined ? undefined : (use.cpuSeconds * 1e6) / total
      return { perSecond: total / seconds, cpuUs, residentMb: use.residentMb }
    } finally {
      for (const pipeline of pipelines) pipeline.close()
    }
  }
  const contest = async (contestants: readonly Contestant[]) => {
    for (const [row, prepare] of Object.entries(rows)) {
      if (options.only !== undefined && !options.only.includes(row)) continue
      for (let round = -options.warmUps; round < options.rounds; round++) {
        for (const contestant of inTurn(contestants, round)) {
          const measures = await run(contestant, prepare)
          if (round >= 0) onRound({ row, broker: contestant.name, measures })
        }
      }
    }
  }
  await withContestants(options, contest, { 'group.initial.rebalance.delay.ms': '0', ...settingsOf(options) })
}

/** Sends a request `count` times, each after the previous response. `check` throws if a response is wrong. */
function repeat(
  pipeline: Pipeline,
  count: number,
  next: () => readonly Uint8Array[],
  check: (frame: Uint8Array) => void,
) {
  const done = new Promise<void>((resolve, reject) => {
    let left = count
    const onResponse = (frame: Uint8Array) => {
      try {
        check(frame)
        left -= 1
        if (left === 0) resolve()
        else pipeline.send(next(), onResponse)
      } catch (error) {
        reject(error)
      }
    }
    pipeline.send(next(), onResponse)
  })
  return Promise.race([done, pipeline.failed])
}

/** Makes each connection the only member of a new classic group. */
function joinGroups(pipelines: readonly Pipeline[], topic: string) {
  return Promise.all(
    pipelines.map(async (pipeline) => {
      const group = `billing-${randomUUID()}`
      const find = () => pipeline.ask(findCoordinatorApi, 4, { keyType: 0, coordinatorKeys: [group] })
      await untilServed(find, ({ coordinators }) => coordinators[0]?.errorCode ?? -1)
      const member = new ClassicMember(pipeline, { group, topics: [topic], partitionsPerTopic: PARTITIONS_PER_COMMIT })
      return { pipeline, identity: await member.join() }
    }),
  )
}

async function heartbeats(contestant: Contestant, pipelines: readonly Pipeline[]) {
  const members = await joinGroups(pipelines, await makeTopic(contestant, PARTITIONS_PER_COMMIT))
  const check = (frame: Uint8Array) =>
    throwIfFailed(decodeResponse(heartbeatApi, HEARTBEAT_VERSION, frame).errorCode, 'Heartbeat')
  return (count: number) =>
    Promise.all(
      members.map(({ pipeline, identity }) => {
        const request = framed(heartbeatApi, HEARTBEAT_VERSION, identity)
        return repeat(pipeline, count, () => request, check)
      }),
    )
}

async function commits(contestant: Contestant, pipelines: readonly Pipeline[]) {
  const name = await makeTopic(contestant, PARTITIONS_PER_COMMIT)
  const members = await joinGroups(pipelines, name)
  const check = (frame: Uint8Array) => {
    const partitions = decodeResponse(offsetCommitApi, COMMIT_VERSION, frame).topics[0]?.partitions ?? []
    if (partitions.length !== PARTITIONS_PER_COMMIT) throw new Error('OffsetCommit returned the wrong partitions')
    for (const { errorCode } of partitions) throwIfFailed(errorCode, 'OffsetCommit')
  }
  const partitions = Array.from({ length: PARTITIONS_PER_COMMIT }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: 8_000_000_000 + partitionIndex,
    committedLeaderEpoch: 0,
  }))
  return (count: number) =>
    Promise.all(
      members.map(({ pipeline, identity: { groupId, memberId, generationId } }) => {
        const commit = { groupId, memberId, generationIdOrMemberEpoch: generationId, topics: [{ name, partitions }] }
        const request = framed(offsetCommitApi, COMMIT_VERSION, commit)
        return repeat(pipeline, count, () => request, check)
      }),
    )
}

/** All consumers wait at the end of one partition. The next record is produced when all have received the last one. */
async function waitingFetches(contestant: Contestant, pipelines: readonly Pipeline[]) {
  const topic = await makeTopic(contestant, 1)
  const producer = contestant.client.producer({ lingerMs: 0 })
  return async (count: number) => {
    for (let fetchOffset = 0; fetchOffset < count; fetchOffset++) {
      const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_048_576 }]
      const fetch = { maxWaitMs: 30_000, minBytes: 1, sessionEpoch: -1, topics: [{ topic, partitions }] }
      const request = framed(fetchApi, FETCH_VERSION, fetch)
      const check = (frame: Uint8Array) => {
        const found = decodeResponse(fetchApi, FETCH_VERSION, frame).responses[0]?.partitions[0]
        throwIfFailed(found?.errorCode ?? -1, 'Fetch')
        if (found?.highWatermark !== fetchOffset + 1 || !found.records?.length) throw new Error('Fetch missed a record')
      }
      const fetches = pipelines.map((pipeline) => repeat(pipeline, 1, () => request, check))
      await Promise.all([producer.send(topic, { value: orderEvent(fetchOffset) }), ...fetches])
    }
    await producer.close()
  }
}
