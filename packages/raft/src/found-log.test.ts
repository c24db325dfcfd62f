import { joinBytes, Writer } from '@ottla/protocol'
import { controlBatch } from '@ottla/protocol/record'
import { snapshotFooterRecord, snapshotHeaderRecord } from '@ottla/protocol/records'
import { expect, it } from 'vitest'
import { findLog } from './found-log.ts'
import type { LogStore } from './log-store.ts'

function controlRecord(type: 'SNAPSHOT_HEADER' | 'SNAPSHOT_FOOTER', baseOffset: number): Uint8Array {
  const writer = new Writer()
  const codec = type === 'SNAPSHOT_HEADER' ? snapshotHeaderRecord : snapshotFooterRecord
  codec.write(writer, {}, 0)
  return controlBatch({ partitionLeaderEpoch: 1, timestampMs: 0, baseOffset }, [{ type, value: writer.finish() }])
}

const snapshot = joinBytes([controlRecord('SNAPSHOT_HEADER', 0), controlRecord('SNAPSHOT_FOOTER', 1)])

/** A log with a snapshot of epoch 2 at offset 15. `restarts` records the calls to `truncateFullyAndStartAt`. */
function logEndingAt(endOffset: number, epochs: LogStore['epochs']) {
  const restarts: number[] = []
  const log = {
    startOffset: 0,
    endOffset,
    epochs,
    read: async () => [],
    flush: async () => undefined,
    listSnapshots: async () => [{ offset: 15, epoch: 2, sizeBytes: snapshot.length }],
    readSnapshot: async () => ({ bytes: snapshot, sizeBytes: snapshot.length }),
    async truncateFullyAndStartAt(offset: number) {
      restarts.push(offset)
      Object.assign(log, { startOffset: offset, endOffset: offset, epochs: [] })
    },
  }
  return { log: log as unknown as LogStore, restarts }
}

it('keeps a log that ends at its snapshot, and takes the epoch from the snapshot', async () => {
  const { log, restarts } = logEndingAt(15, [])
  const found = await findLog(log)
  expect(restarts).toEqual([])
  expect(found.log).toMatchObject({ startOffset: 15, startEpoch: 2, endOffset: 15, epochs: [] })
})

it.each([
  ['ends before its snapshot', logEndingAt(9, [{ epoch: 2, startOffset: 0 }])],
  ['has only epochs from before it', logEndingAt(15, [{ epoch: 1, startOffset: 0 }])],
])("restarts the log at the snapshot's end offset if the log %s", async (_, { log, restarts }) => {
  const found = await findLog(log)
  expect(restarts).toEqual([15])
  expect(found.log).toMatchObject({ startOffset: 15, startEpoch: 2, endOffset: 15 })
})
