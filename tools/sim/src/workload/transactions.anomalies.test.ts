// @module-tag sim

// @ts-nocheck
import { errorCodes } from '@ottla/protocol'
import { BatchView } from '@ottla/protocol/record'
import { describe, expect, it } from 'vitest'
import { TransactionLedger } from '../checkers/transaction-ledger.ts'
import { runSeed } from '../swarm.ts'
import { ReadingBook } from './consumers/reading-book.ts'
import { runTransactions, transactionsWorkload } from './transactions.ts'

/** Returns an interceptor that changes one API's requests, and the responses to them. */
const on =
  (name, { before = () => {}, after = () => {} }) =>
  (request) => {
    if (request.api.name !== name) return request.handle()
    before(request.body, request)
    return Promise.resolve(request.handle()).then((response) => {
      after(response, request)
      return response
    })
  }
const onFetched = (change) =>
  on('Fetch', { after: ({ responses }, request) => change(responses[0].partitions[0], request) })
const isOfSecondPartition = ({ body }) => body.topics[0].partitions[0].partition === 1

/** Writes each batch a second time, with the next sequence number. */
async function writeTwice({ api, body, handle }) {
  if (api.name !== 'Produce') return handle()
  const [partition] = body.topicData[0].partitionData
  const copy = new BatchView(partition.records.slice())
  new DataView(copy.bytes.buffer).setInt32(53, copy.baseSequence + 1)
  copy.recomputeCrc()
  const response = await handle()
  partition.records = copy.bytes
  await handle()
  return response
}

describe("the checkers detect the anomalies of Jepsen's analyses of Redpanda and Bufstream", () => {
  it.each([
    ['duplicate writes', /read twice/, writeTwice],
    [
      'inconsistent offsets',
      /was acknowledged at/,
      on('Produce', { after: ({ responses }) => responses[0].partitionResponses[0].baseOffset++ }),
    ],
    [
      'spurious zero offsets',
      /was acknowledged at 0/,
      on('Produce', { after: ({ responses }) => Object.assign(responses[0].partitionResponses[0], { baseOffset: 0 }) }),
    ],
    [
      'lost transactional writes',
      /incomplete/,
      on('EndTxn', { before: (body) => Object.assign(body, { committed: false }) }),
    ],
    ['aborted reads', /read as committed/, onFetched((fetched) => Object.assign(fetched, { abortedTransactions: [] }))],
    [
      'a commit that is reported as failed',
      /aborted/,
      on('EndTxn', { after: (response) => Object.assign(response, { errorCode: errorCodes.INVALID_TXN_STATE }) }),
    ],
    // A cycle of transactions that read each other's writes needs a read of a transaction that is still open.
    [
      'circular information flow',
      /no producer has asked for a commit/,
      on('Fetch', {
        before: (body) => Object.assign(body, { isolationLevel: 0 }),
        after: ({
          responses: [
            {
              partitions: [fetched],
            },
          ],
        }) => Object.assign(fetched, { lastStableOffset: fetched.highWatermark }),
      }),
    ],
    [
      'torn transactions',
      /incomplete/,
      onFetched((fetched, request) => isOfSecondPartition(request) && Object.assign(fetched, { records: null })),
    ],
    [
      'records that one consumer never gets',
      /the consumer read/,
      onFetched(
        (fetched, { clientId }) =>
          clientId === 'observer' &&
          Object.assign(fetched, {
            abortedTransactions: [0, 1, 2].map((producerId) => ({ producerId, firstOffset: 0 })),
          }),
      ),
    ],
    [
      'a stuck last stable offset',
      /hangs at 0/,
      onFetched((fetched) => Object.assign(fetched, { lastStableOffset: 0, records: null })),
    ],
    [
      'lost offset commits',
      /the last that is committed/,
      on('OffsetFetch', {
        after: ({ groups }) => Object.assign(groups[0].topics?.[0]?.partitions[0] ?? {}, { committedOffset: -1 }),
      }),
    ],
    ['internal errors', /UNKNOWN_SERVER_ERROR/, on('EndTxn', { before: () => null.crash })],
  ])('planted in the broker: %s', (_name, message, intercept) => expectToDetect(message, intercept))

  it('planted in the broker: stuck producers', { tags: 'long' }, () =>
    expectToDetect(
      /still waiting/,
      on('InitProducerId', {
        after: (response) => Object.assign(response, { errorCode: errorCodes.REQUEST_TIMED_OUT }),
      }),
    ),
  )

  async function expectToDetect(message, intercept) {
    const workload = { ...transactionsWorkload, run: (seed, options) => runTransactions(seed, options, intercept) }
    const found = []
    for (let seed = 0; seed < 10 && !found.some((text) => message.test(text)); seed++) {
      await runSeed(workload, seed).catch((error) => found.push(error.message.split('\n')[0]))
    }
    expect(found).toContainEqual(expect.stringMatching(message))
  }

  it("planted in a history: a producer's writes are reordered around another's", () => {
    const ledger = new TransactionLedger()
    const [one, other] = ['a', 'b'].map((id) => Object.assign(ledger.begin(id), { isCommitAsked: true }))
    const view = [one, other, one]
      .map((entry) => ledger.write(entry, 't', 0))
      .reverse()
      .map(({ text }, offset) => ({ text, offset }))
    expect(() => ledger.compare([view], [])).toThrow('0/0 is stored after 0/1')
  })

  it.each([
    ['a poll goes back', 0],
    ['a poll skips a record', 3],
  ])('planted in a history: %s', (_name, offset) => {
    const book = new ReadingBook(1)
    const life = { name: 'reader', owns: () => true }
    for (const handled of [0, 1]) {
      book.begin(life, 0, handled)
      book.end(life, 0, handled, true)
    }
    expect(() => book.begin(life, 0, offset)).toThrow(`0@${offset} after 1`)
  })
})
