// @module-tag conformance
import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { temporaryDirectory } from '@ottla/platform/testing'
import { BatchView, endTransactionBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { byteDifferences, newestValues, readReplica } from './replica-files.ts'

let folder: string
beforeEach(() => {
  folder = temporaryDirectory(onTestFinished)
})

/** Creates a replica as if it were read from disk. */
function replica(broker: string, batches: readonly Uint8Array[]) {
  const path = join(folder, broker, 'data', 't-0')
  mkdirSync(path, { recursive: true })
  writeFileSync(join(path, '00000000000000000000.log'), Buffer.concat(batches))
  return readReplica(broker, join(folder, broker), 't', 0)
}

function at(offset: number, batch: Uint8Array): Uint8Array {
  new BatchView(batch).setBaseOffset(offset)
  return batch
}

function written(offset: number, key: string, value: string | null, producerId = -1): Uint8Array {
  const producer = producerId < 0 ? {} : { producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true }
  const builder = new RecordBatchBuilder(producer)
  builder.append(1_000, Buffer.from(key), value === null ? null : Buffer.from(value))
  return at(offset, builder.buildSync())
}

function ended(baseOffset: number, producerId: number, result: 'COMMIT' | 'ABORT'): Uint8Array {
  const producer = { producerId, producerEpoch: 0, coordinatorEpoch: 0 }
  return endTransactionBatch({ baseOffset, partitionLeaderEpoch: 0, timestampMs: 1_000, result, ...producer })
}

it('finds where two replicas diverge', () => {
  const one = replica('one', [written(0, 'a', '1'), written(1, 'a', '2')])
  expect(byteDifferences(one, replica('same', [written(0, 'a', '1'), written(1, 'a', '2')]))).toEqual([])
  expect(byteDifferences(one, replica('other', [written(0, 'a', '1'), written(1, 'a', '3')]))).toEqual([
    expect.stringContaining('one and other: other batches at offset 1'),
  ])
  expect(byteDifferences(one, replica('short', [written(0, 'a', '1')]))).toEqual(['one and short: end at 2 and 1'])
})

it.skipIf(process.platform === 'win32')('reads a replica again if compaction merges its segments meanwhile', () => {
  const cwd = join(folder, 'data', 't-0')
  mkdirSync(cwd, { recursive: true })
  writeFileSync(join(cwd, '1.log'), written(1, 'b', '2'))
  writeFileSync(join(cwd, 'merged'), Buffer.concat([written(0, 'a', '1'), written(1, 'b', '2')]))
  // The pipe holds the reader in the first segment until the merge has ended.
  execFileSync('mkfifo', ['0.log'], { cwd })
  spawn('sh', ['-c', 'exec 3>0.log; rm 1.log; mv merged 0.log'], { cwd })
  expect([...readReplica('one', folder, 't', 0).batches.keys()]).toEqual([0, 1])
})

it('finds the latest value of each key, ignoring aborted, open and deleted records', async () => {
  const found = await newestValues(
    replica('one', [
      written(0, 'kept', 'old'),
      written(1, 'kept', 'new'),
      written(2, 'deleted', 'x'),
      written(3, 'deleted', null),
      written(4, 'kept', 'aborted', 7),
      written(5, 'committed', 'y', 8),
      ended(6, 7, 'ABORT'),
      ended(7, 8, 'COMMIT'),
      written(8, 'kept', 'open', 9),
    ]),
  )
  const text = (value: string) => Buffer.from(value).toString('base64')
  expect(found).toEqual(
    new Map([
      [text('kept'), `1 ${text('new')}`],
      [text('committed'), `5 ${text('y')}`],
    ]),
  )
})
