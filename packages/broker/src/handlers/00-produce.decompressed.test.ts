import { errorNameOf } from '@ottla/protocol'
import { RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, it } from 'vitest'
import { RECORD_MS, ServedBroker } from '../testing/served-broker.ts'

// Apache Kafka 4.4.0 has the same limit of 993 bytes for a value.
it.each([
  ['gzip', 1, 993, 'NONE'],
  ['gzip', 1, 994, 'INVALID_RECORD'],
  ['lz4', 20, 900, 'NONE'],
  ['snappy', 20, 994, 'INVALID_RECORD'],
  ['none', 1, 2_000, 'NONE'],
  // Such a record is checked in parts.
  ['lz4', 1, 40_000_000, 'INVALID_RECORD'],
] as const)(
  'with max.decompressed.message.bytes=1000, a %s batch with %i values of %i bytes gets %s',
  async (compression, count, sizeBytes, errorName) => {
    const served = await ServedBroker.start('decompressed', { 'max.decompressed.message.bytes': '1000' })
    await served.createTopic('orders', 1, { 'compression.type': 'lz4' })
    const batch = new RecordBatchBuilder({ compression })
    for (let index = 0; index < count; index += 1) batch.append(RECORD_MS, null, new Uint8Array(sizeBytes))
    expect(errorNameOf((await served.produce('orders', batch.buildSync())).errorCode)).toBe(errorName)
  },
)
