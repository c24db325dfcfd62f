import { joinBytes, Writer } from '@ottla/protocol'
import { controlBatch, RecordBatchBuilder } from '@ottla/protocol/record'
import { snapshotFooterRecord, snapshotHeaderRecord } from '@ottla/protocol/records'
import { describe, expect, it } from 'vitest'
import { SnapshotScan } from './snapshot-scan.ts'

const place = { partitionLeaderEpoch: 1, timestampMs: 0 }

function written(codec: typeof snapshotHeaderRecord | typeof snapshotFooterRecord): Uint8Array {
  const writer = new Writer()
  codec.write(writer, {}, 0)
  return writer.finish()
}

const records = new RecordBatchBuilder({ baseOffset: 1, partitionLeaderEpoch: 1 })
records.append(0, null, new Uint8Array(100))
const header = controlBatch({ ...place, baseOffset: 0 }, [
  { type: 'SNAPSHOT_HEADER', value: written(snapshotHeaderRecord) },
])
const body = records.buildSync()
const footer = controlBatch({ ...place, baseOffset: 2 }, [
  { type: 'SNAPSHOT_FOOTER', value: written(snapshotFooterRecord) },
])

/** Scans a snapshot in chunks of `partBytes` bytes. */
function scan(snapshot: Uint8Array, partBytes: number): void {
  const scanned = new SnapshotScan()
  for (let position = 0; position < snapshot.length; position += partBytes) {
    scanned.push(snapshot.subarray(position, position + partBytes))
  }
  scanned.finish(9)
}

describe('SnapshotScan', () => {
  it('accepts a complete snapshot with any chunk size', () => {
    const snapshot = joinBytes([header, body, footer])
    for (const partBytes of [1, 7, 64, snapshot.length]) scan(snapshot, partBytes)
  })

  it('rejects a snapshot with a missing or misplaced header or footer', () => {
    expect(() => scan(joinBytes([header, body]), 50)).toThrow('has no footer')
    expect(() => scan(joinBytes([header, body, footer.subarray(0, 40)]), 50)).toThrow('has no footer')
    expect(() => scan(joinBytes([body, footer]), 50)).toThrow('has no header')
    expect(() => scan(joinBytes([header, footer, body]), 50)).toThrow('a batch after the footer')
  })

  it('rejects a snapshot with a flipped bit', () => {
    const snapshot = joinBytes([header, body, footer]).slice()
    snapshot[header.length + 80]! ^= 1
    expect(() => scan(snapshot, 1000)).toThrow('wrong checksum')
  })
})
