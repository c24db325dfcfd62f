import type { Client } from '@ottla/client'
import { crc32c } from '@ottla/protocol'
import { describeLogDirsApi, fetchApi, listOffsetsApi, offsetForLeaderEpochApi } from '@ottla/protocol/messages'
import { batches } from '@ottla/protocol/record'
import type { Expectation } from '../folder/expectation.ts'

interface FetchTarget {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly partitionMaxBytes: number
  readonly lastFetchedEpoch?: number
}

type Answer = Readonly<Record<string, unknown>>

/** A recorded request with Kafka's response. Each API uses only some of the fields. */
export interface Question extends FetchTarget {
  readonly api: 'ListOffsets' | 'Fetch' | 'OffsetForLeaderEpoch' | 'DescribeLogDirs'
  readonly version: number
  readonly timestamp: number
  readonly leaderEpoch: number
  readonly isolation?: number
  readonly maxBytes?: number
  readonly also?: readonly FetchTarget[]
  readonly answer: Answer | readonly Answer[]
}

const [LATEST, MAX_TIMESTAMP] = [-1, -3]
/** Fields that are not compared. Ottla sends only whole batches, so it has no `cutBytes`. */
const IGNORED = ['error', 'cutBytes', 'topic', 'partition']

/** Repeats the recorded requests and returns the responses that differ. */
export async function compareAnswers(
  client: Client,
  questions: readonly Question[],
  expectation: Expectation,
): Promise<string[]> {
  const problems: string[] = []
  const recordedEpoch = Math.max(
    ...questions.map(({ timestamp, answer }) => (timestamp === LATEST ? Number((answer as Answer).leaderEpoch) : -1)),
  )
  for (const question of questions) {
    const { answer, ...asked } = question
    const found = await ask(client, question)
    for (const [index, recorded] of [answer].flat().entries()) {
      const accepted = [recorded, ...(await alternativesTo(client, question, recorded, { recordedEpoch, expectation }))]
      if (accepted.some((one) => matches(withoutLaterAborts(one), withoutLaterAborts(found[index]!)))) continue
      problems.push(`${JSON.stringify(asked)}: ${JSON.stringify(found[index])}, not ${JSON.stringify(recorded)}`)
    }
  }
  return problems
}

/** Both brokers may list aborted transactions that start after the last whole batch, which no consumer looks at. */
function withoutLaterAborts(answer: Answer): Answer {
  const { aborted, lastOffset = -1 } = answer as { aborted?: [number, number][] | null; lastOffset?: number }
  return aborted ? { ...answer, aborted: aborted.filter(([, firstOffset]) => firstOffset <= lastOffset) } : answer
}

function matches(expected: Answer, found: Answer): boolean {
  const textOf = (value: unknown) => JSON.stringify(Array.isArray(value) ? value.map(String).sort() : value)
  return Object.keys(expected).every((name) => IGNORED.includes(name) || textOf(expected[name]) === textOf(found[name]))
}

/** Returns the responses that are right although Kafka did not give them. */
async function alternativesTo(
  client: Client,
  question: Question,
  recorded: Answer,
  { recordedEpoch, expectation }: { readonly recordedEpoch: number; readonly expectation: Expectation },
): Promise<Answer[]> {
  if (question.api !== 'ListOffsets' && question.api !== 'OffsetForLeaderEpoch') return []
  const [latest] = await ask(client, { ...question, api: 'ListOffsets', version: 11, timestamp: LATEST, isolation: 0 })
  const { leaderEpoch, offset: endOffset } = latest!
  // Each start begins a new leader epoch at the log end, which replaces an earlier epoch that has no records.
  if (question.api === 'OffsetForLeaderEpoch') {
    if (question.leaderEpoch < recordedEpoch) return []
    const { records } = partitionOf(expectation, question)
    const before = records.at(-1)?.leaderEpoch ?? question.leaderEpoch
    if (question.leaderEpoch > Number(leaderEpoch)) return []
    return [{ errorCode: 0, endOffset, leaderEpoch: question.leaderEpoch === leaderEpoch ? leaderEpoch : before }]
  }
  const isAtEnd = question.timestamp === LATEST || recorded.offset === endOffset
  if (isAtEnd && recorded.leaderEpoch === recordedEpoch) return [{ ...recorded, leaderEpoch }]
  if (question.timestamp !== MAX_TIMESTAMP || recorded.errorCode !== 0) return []
  // Kafka looks for the maximum timestamp only in the local log (KAFKA-17552).
  const newest = partitionOf(expectation, question).records.toSorted((one, other) => other.timestamp - one.timestamp)[0]
  if (newest === undefined || newest.timestamp <= Number(recorded.timestamp)) return []
  return [{ errorCode: 0, offset: newest.offset, timestamp: newest.timestamp, leaderEpoch: newest.leaderEpoch }]
}

function partitionOf({ partitions }: Expectation, { topic, partition }: Question) {
  return partitions.find(
    (one) => one.topic === topic && one.partition === partition && one.isolation === 'read_uncommitted',
  )!
}

async function ask(client: Client, question: Question): Promise<Answer[]> {
  const { topic, partition, version, isolation: isolationLevel = 0 } = question
  const leader = await client.leaderOf(topic, partition)
  const options = { versionMax: version }
  switch (question.api) {
    case 'ListOffsets': {
      const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: question.timestamp }] }]
      const response = await leader.send(listOffsetsApi, { replicaId: -1, isolationLevel, topics }, options)
      return [{ ...response.topics[0]!.partitions[0]! }]
    }
    case 'OffsetForLeaderEpoch': {
      const topics = [{ topic, partitions: [{ partition, leaderEpoch: question.leaderEpoch }] }]
      return [{ ...(await leader.send(offsetForLeaderEpochApi, { topics }, options)).topics[0]!.partitions[0]! }]
    }
    case 'DescribeLogDirs': {
      const { results } = await leader.send(
        describeLogDirsApi,
        { topics: [{ topic, partitions: [partition] }] },
        options,
      )
      return [{ errorCode: results[0]!.errorCode, ...results[0]!.topics[0]?.partitions[0] }]
    }
    case 'Fetch': {
      const topics = [question, ...(question.also ?? [])].map((target) => ({
        topic: target.topic,
        partitions: [
          {
            partition: target.partition,
            fetchOffset: target.offset,
            partitionMaxBytes: target.partitionMaxBytes,
            lastFetchedEpoch: target.lastFetchedEpoch ?? -1,
          },
        ],
      }))
      const request = { maxWaitMs: 0, minBytes: 1, maxBytes: question.maxBytes ?? 50 << 20, isolationLevel, topics }
      const { responses } = await leader.send(fetchApi, request, options)
      return responses
        .flatMap(({ partitions }) => partitions)
        .map(
          ({
            records,
            abortedTransactions,
            divergingEpoch,
            errorCode,
            highWatermark,
            lastStableOffset,
            logStartOffset,
          }) => {
            const bytes = records ?? new Uint8Array(0)
            const found = [...batches(bytes)]
            return {
              errorCode,
              highWatermark,
              lastStableOffset,
              logStartOffset,
              aborted: abortedTransactions?.map(({ producerId, firstOffset }) => [producerId, firstOffset]) ?? null,
              divergingEpoch: divergingEpoch.epoch < 0 ? undefined : [divergingEpoch.epoch, divergingEpoch.endOffset],
              firstOffset: found[0]?.baseOffset,
              lastOffset: found.at(-1)?.lastOffset,
              batches: found.length,
              wholeBytes: bytes.length,
              crc32c: crc32c(bytes) >>> 0,
            }
          },
        )
    }
  }
}
