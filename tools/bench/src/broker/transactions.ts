import { randomUUID } from 'node:crypto'
import { succeeded } from '@ottla/client'
import { decodeResponse } from '@ottla/protocol'
import {
  addPartitionsToTxnApi,
  endTxnApi,
  findCoordinatorApi,
  initProducerIdApi,
  produceApi,
} from '@ottla/protocol/messages'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { type Contestant, makeTopic, measured, settleDisk, withContestants } from '../contest.ts'
import { framed, Pipeline, throwIfFailed, untilServed } from '../load/pipeline.ts'
import { SequencedBatch } from '../load/sequenced-batch.ts'
import { type BuiltBatch, buildBatches } from '../load/workload.ts'
import { type CommonOptions, chooseRows, inTurn } from '../options.ts'
import type { Column, Round } from '../report.ts'
import { Latencies } from '../statistics.ts'

export interface TransactionsOptions extends CommonOptions {
  readonly producers: number
  readonly transactions: number
  readonly seconds: number
  readonly batchBytes: number
  readonly only?: readonly string[]
}

export const transactionsColumns: readonly Column[] = [
  { measure: 'perSecond', title: 'per s', digits: 0, better: 'more' },
  { measure: 'p50Ms', title: 'p50 ms', digits: 2, better: 'less' },
  { measure: 'p99Ms', title: 'p99 ms', digits: 2, better: 'less' },
  { measure: 'mbPerSecond', title: 'MB/s', digits: 0, better: 'more' },
  { measure: 'percentOfPlain', title: '% of plain', digits: 0, better: 'more' },
  { measure: 'cpuSeconds', title: 'CPU s', digits: 2, better: 'less' },
  { measure: 'residentMb', title: 'RSS MB', digits: 0, better: 'less' },
]

/** The API versions that producers use before `transaction.version` 2. Ottla and Kafka both support them. */
const versions = { init: 4, add: 3, produce: 7, end: 3 } as const
const partitions = 8
const transactionMs = 100
const pipelinesOfStream = 4
const inFlight = 5

export async function benchTransactions(options: TransactionsOptions, onRound: (round: Round) => void): Promise<void> {
  const small = `${options.producers} producers, one record of 100 B each`
  const streamed = `1 KB records, ${transactionMs} ms a transaction`
  const chosen = chooseRows([{ name: small }, { name: streamed }], options).map(({ name }) => name)
  await withContestants(options, async (contestants) => {
    for (const { target } of contestants) {
      const pipeline = await Pipeline.open(target)
      const asked = () => pipeline.ask(findCoordinatorApi, 4, { keyType: 1, coordinatorKeys: ['bench'] })
      await untilServed(asked, ({ coordinators }) => coordinators[0]!.errorCode)
      pipeline.close()
    }
    if (chosen.includes(small)) {
      for (const contestant of contestants) await smallTransactions(contestant, options)
      for (let round = 0; round < options.rounds; round++) {
        for (const contestant of inTurn(contestants, round)) {
          const { result, use } = await measured(contestant, () => smallTransactions(contestant, options))
          onRound({ row: small, broker: contestant.name, measures: { ...result, ...use } })
        }
      }
    }
    if (!chosen.includes(streamed)) return
    const batches = await buildBatches({ name: '1 KB', recordBytes: 1_000, compression: 'none' }, options.batchBytes, 8)
    for (let round = -1; round < options.rounds; round++) {
      for (const contestant of inTurn(contestants, round + 2)) {
        // Alternate between plain and transactional going first, and flush the disk before each.
        const found = new Map<boolean, { mbPerSecond: number; cpuSeconds: number | undefined }>()
        for (const isTransactional of inTurn([false, true], round + 2)) {
          await settleDisk()
          const { result, use } = await measured(contestant, () =>
            stream(contestant, options, batches, isTransactional),
          )
          found.set(isTransactional, { mbPerSecond: result, cpuSeconds: use.cpuSeconds })
        }
        if (round < 0) continue
        const [plain, inTransactions] = [found.get(false)!, found.get(true)!]
        onRound({ row: `plain: 1 KB records`, broker: contestant.name, measures: plain })
        const percentOfPlain = (100 * inTransactions.mbPerSecond) / plain.mbPerSecond
        onRound({ row: streamed, broker: contestant.name, measures: { ...inTransactions, percentOfPlain } })
      }
    }
  })
}

/** Measures one-record transactions. Each producer adds a partition, writes, commits and repeats. */
async function smallTransactions(contestant: Contestant, { producers, transactions }: TransactionsOptions) {
  const topic = await makeTopic(contestant, partitions)
  const opened = await Promise.all(Array.from({ length: producers }, () => Pipeline.open(contestant.target)))
  const run = randomUUID()
  const prepared = await Promise.all(
    opened.map(async (pipeline, index) => {
      const transactionalId = `${run}-${index}`
      return { pipeline, transactionalId, ...(await init(pipeline, transactionalId)), partition: index % partitions }
    }),
  )
  const latencies = new Latencies()
  let left = transactions
  const startedAt = performance.now()
  const drive = ({ pipeline, transactionalId, producerId, partition }: (typeof prepared)[number]) =>
    new Promise<void>((resolve, reject) => {
      const add = addFrame(topic, [partition], transactionalId, producerId)
      const end = endFrame(transactionalId, producerId)
      const batch = new TransactionalBatch(topic, partition, transactionalId, oneRecord())
      let begunAt = 0
      let again = 0
      const next = () => {
        if (left-- <= 0) return resolve()
        begunAt = performance.now()
        pipeline.send(add, onAdded)
      }
      const onAdded = (frame: Uint8Array) => {
        const { resultsByTopicV3AndBelow: found } = decodeResponse(addPartitionsToTxnApi, versions.add, frame)
        const code = found[0]!.resultsByPartition[0]!.partitionErrorCode
        // Retry, as a client would, while the previous transaction's markers are in flight.
        if (code === CONCURRENT_TRANSACTIONS && again++ < 1_000) {
          setTimeout(() => pipeline.send(add, onAdded), 1)
          return
        }
        again = 0
        if (code !== 0) return reject(new Error(`AddPartitionsToTxn: ${code}`))
        pipeline.send(batch.next(producerId), onProduced)
      }
      const onProduced = (frame: Uint8Array) => {
        const { responses } = decodeResponse(produceApi, versions.produce, frame)
        const { errorCode } = responses[0]!.partitionResponses[0]!
        if (errorCode !== 0) return reject(new Error(`Produce: ${errorCode}`))
        pipeline.send(end, onEnded)
      }
      const onEnded = (frame: Uint8Array) => {
        const { errorCode } = decodeResponse(endTxnApi, versions.end, frame)
        if (errorCode !== 0) return reject(new Error(`EndTxn: ${errorCode}`))
        latencies.add(performance.now() - begunAt)
        next()
      }
      next()
    })
  try {
    await Promise.race([Promise.all(prepared.map(drive)), ...opened.map((pipeline) => pipeline.failed)])
    return { perSecond: transactions / ((performance.now() - startedAt) / 1000), ...latencies.summary() }
  } finally {
    for (const pipeline of opened) pipeline.close()
    succeeded(await contestant.client.admin.topics.delete([topic]))
  }
}

const CONCURRENT_TRANSACTIONS = 51

/** Measures the throughput of a few producers in MB/s, either plain or with 100 ms transactions. */
async function stream(
  contestant: Contestant,
  { seconds }: TransactionsOptions,
  batches: readonly BuiltBatch[],
  isTransactional: boolean,
): Promise<number> {
  const topic = await makeTopic(contestant, partitions)
  const opened = await Promise.all(Array.from({ length: pipelinesOfStream }, () => Pipeline.open(contestant.target)))
  const run = randomUUID()
  let bytes = 0
  const startedAt = performance.now()
  const isOver = () => performance.now() - startedAt > seconds * 1000
  const drive = async (pipeline: Pipeline, index: number) => {
    const transactionalId = `${run}-${index}`
    const producerId = isTransactional ? (await init(pipeline, transactionalId)).producerId : -1
    const mine = Array.from({ length: partitions }, (_, partition) => partition)
    const add = addFrame(topic, mine, transactionalId, producerId)
    const end = endFrame(transactionalId, producerId)
    const sources = mine.map((partition) => {
      const batch = batches[partition % batches.length]!
      const plain = plainFrame(topic, partition, batch)
      const sequenced = new TransactionalBatch(topic, partition, transactionalId, asTransactional(batch))
      return { valueBytes: batch.valueBytes, next: () => (isTransactional ? sequenced.next(producerId) : plain) }
    })
    let turn = index
    while (!isOver()) {
      if (isTransactional) await added(pipeline, add)
      const until = performance.now() + transactionMs
      await new Promise<void>((resolve, reject) => {
        let onTheirWay = 0
        const next = () => {
          if (performance.now() > until) {
            if (onTheirWay === 0) resolve()
            return
          }
          const source = sources[turn++ % sources.length]!
          onTheirWay++
          pipeline.send(source.next(), (frame) => {
            onTheirWay--
            const { responses } = decodeResponse(produceApi, versions.produce, frame)
            const { errorCode } = responses[0]!.partitionResponses[0]!
            if (errorCode !== 0) return reject(new Error(`Produce: ${errorCode}`))
            bytes += source.valueBytes
            next()
          })
        }
        for (let count = 0; count < inFlight; count++) next()
      })
      if (isTransactional) {
        const frame = await sent(pipeline, end)
        throwIfFailed(decodeResponse(endTxnApi, versions.end, frame).errorCode, 'EndTxn')
      }
    }
  }
  try {
    await Promise.race([Promise.all(opened.map(drive)), ...opened.map((pipeline) => pipeline.failed)])
    return bytes / 1e6 / ((performance.now() - startedAt) / 1000)
  } finally {
    for (const pipeline of opened) pipeline.close()
    succeeded(await contestant.client.admin.topics.delete([topic]))
  }
}

function sent(pipeline: Pipeline, chunks: readonly Uint8Array[]): Promise<Uint8Array> {
  return new Promise((resolve) => pipeline.send(chunks, (frame) => resolve(frame.slice())))
}

async function added(pipeline: Pipeline, chunks: readonly Uint8Array[]): Promise<void> {
  for (;;) {
    const frame = await sent(pipeline, chunks)
    const { resultsByTopicV3AndBelow: found } = decodeResponse(addPartitionsToTxnApi, versions.add, frame)
    const code = found[0]!.resultsByPartition[0]!.partitionErrorCode
    if (code === 0) return
    if (code !== CONCURRENT_TRANSACTIONS) throwIfFailed(code, 'AddPartitionsToTxn')
    await new Promise((resolve) => setTimeout(resolve, 1))
  }
}

function init(pipeline: Pipeline, transactionalId: string) {
  const request = { transactionalId, transactionTimeoutMs: 60_000 }
  return untilServed(
    () => pipeline.ask(initProducerIdApi, versions.init, request),
    ({ errorCode }) => errorCode,
  )
}

function addFrame(topic: string, wanted: readonly number[], transactionalId: string, producerId: number): Uint8Array[] {
  return framed(addPartitionsToTxnApi, versions.add, {
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: producerId,
    v3AndBelowProducerEpoch: 0,
    v3AndBelowTopics: [{ name: topic, partitions: [...wanted] }],
  })
}

function endFrame(transactionalId: string, producerId: number): Uint8Array[] {
  return framed(endTxnApi, versions.end, { transactionalId, producerId, producerEpoch: 0, committed: true })
}

function plainFrame(topic: string, index: number, { bytes }: BuiltBatch): Uint8Array[] {
  const topicData = [{ name: topic, partitionData: [{ index, records: bytes }] }]
  return framed(produceApi, versions.produce, { acks: -1, timeoutMs: 30_000, topicData })
}

function oneRecord(): Uint8Array {
  const builder = new RecordBatchBuilder({ producerId: 0, producerEpoch: 0, baseSequence: 0, isTransactional: true })
  builder.append(Date.now(), null, Buffer.alloc(100, 'x'))
  return builder.buildSync()
}

const ATTRIBUTES_AT = 21
const TRANSACTIONAL = 0x10

function asTransactional({ bytes }: BuiltBatch): Uint8Array {
  const batch = bytes.slice()
  batch[ATTRIBUTES_AT + 1]! |= TRANSACTIONAL
  return batch
}

/** Builds a transactional producer's requests for one partition: the same records with increasing sequence numbers. */
class TransactionalBatch {
  readonly #before: Uint8Array[]
  readonly #after: Uint8Array[]
  readonly #sequenced: SequencedBatch
  #sequence = 0

  constructor(topic: string, index: number, transactionalId: string, batch: Uint8Array) {
    this.#sequenced = new SequencedBatch(batch)
    const topicData = [{ name: topic, partitionData: [{ index, records: batch }] }]
    const request = { transactionalId, acks: -1, timeoutMs: 30_000, topicData }
    const bytes = Buffer.concat(framed(produceApi, versions.produce, request))
    const at = bytes.indexOf(batch)
    this.#before = [bytes.subarray(0, at)]
    this.#after = [bytes.subarray(at + batch.length)]
  }

  next(producerId: number): Uint8Array[] {
    const chunks = this.#sequenced.chunks(producerId, this.#sequence)
    this.#sequence += this.#sequenced.recordCount
    return [...this.#before, ...chunks, ...this.#after]
  }
}
