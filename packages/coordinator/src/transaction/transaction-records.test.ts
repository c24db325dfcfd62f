import { describe, expect, it } from 'vitest'
import { completed, newTransaction, prepared, withAdded } from './transaction.ts'
import { readTransaction, readTransactionalId, transactionRecord, transactionTombstone } from './transaction-records.ts'

const NOW_MS = 1_700_000_000_000
const empty = { ...newTransaction('t', 7, 60_000), producerEpoch: 3, updateMs: NOW_MS }
const ongoing = withAdded(empty, [{ topic: 'orders', partitions: [0, 2] }], 2, NOW_MS)

describe('transaction log records', () => {
  it('have the same bytes as those of Kafka', () => {
    const { key, value } = transactionRecord(ongoing, 0)
    // Record type 0, then the length-prefixed transactional id.
    expect(Buffer.from(key).toString('hex')).toBe('0000000174')
    const fields = [
      '0000', // version
      '0000000000000007', // producer id
      '0003', // epoch
      '0000ea60', // timeout
      '01', // Ongoing
      '00000001', // one topic
      '00066f7264657273', // orders
      '000000020000000000000002', // partitions 0 and 2
      '0000018bcfe56800', // last update
      '0000018bcfe56800', // start
    ]
    expect(Buffer.from(value!).toString('hex')).toBe(fields.join(''))
  })

  it('have a null partition list in the Empty state', () => {
    const { value } = transactionRecord(empty, 0)
    expect(Buffer.from(value!).subarray(17, 21).toString('hex')).toBe('ffffffff')
  })

  it('store the previous and next producer ids from version 1', () => {
    const end = prepared(ongoing, { result: 'COMMIT', clientVersion: 2, nextProducerId: 9 }, NOW_MS + 5)
    const { key, value } = transactionRecord(end, 2)
    expect(readTransactionalId(key)).toBe('t')
    expect(value![1]).toBe(1)
    const read = readTransaction('t', value!)
    expect(read).toEqual({ ...end, lastProducerEpoch: -1 })
    expect(read).toMatchObject({ previousProducerId: 7, nextProducerId: 9, producerEpoch: 4, clientVersion: 2 })
  })

  it('use defaults for the fields that version 0 lacks', () => {
    const { value } = transactionRecord(ongoing, 0)
    expect(readTransaction('t', value!)).toMatchObject({ previousProducerId: -1, nextProducerId: -1, clientVersion: 0 })
  })

  it('store the next producer id at any transaction version', () => {
    const end = prepared(ongoing, { result: 'COMMIT', clientVersion: 2, nextProducerId: 9 }, NOW_MS)
    expect(readTransaction('t', transactionRecord(end, 0).value!)).toMatchObject({ nextProducerId: 9 })
    const done = readTransaction('t', transactionRecord(completed(end, NOW_MS), 0).value!)
    expect(done).toMatchObject({ producerId: 9, previousProducerId: 7, producerEpoch: 0 })
    expect(transactionRecord({ ...end, nextProducerId: -1 }, 0).value![1]).toBe(0)
  })

  it('delete a transactional id with a tombstone', () => {
    expect(transactionTombstone('t').value).toBeNull()
  })

  it('reject a state from a newer release', () => {
    const { value } = transactionRecord(ongoing, 0)
    const changed = value!.slice()
    changed[16] = 99
    expect(() => readTransaction('t', changed)).toThrow('state 99')
  })
})
