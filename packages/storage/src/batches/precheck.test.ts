import { MemoryPool } from '@ottla/platform'
import { SeededRandom } from '@ottla/platform/simulated'
import { BatchView, RecordBatchBuilder } from '@ottla/protocol/record'
import { expect, test } from 'vitest'
import type { LogConfig } from '../config.ts'
import { testTimestampMs as nowMs, testLogConfig } from '../testing/test-logs.ts'
import { synchronousCodecs, validateRecords } from './batch-validator.ts'
import { type Precheck, precheckBatch, suitsTopic } from './precheck.ts'

const topics: Partial<LogConfig>[] = [
  {},
  { isCompacted: true },
  { timestampType: 'append' },
  { compressionType: 'lz4' },
  { timestampBeforeMaxMs: 500 },
  { timestampAfterMaxMs: 500 },
  { maxDecompressedRecordBytes: 40 },
  { maxMessageBytes: 300 },
]

test('a precheck changes neither the verdict on a batch nor its stored bytes', { tags: 'slow' }, async () => {
  const random = new SeededRandom(1)
  const pick = <T>(items: readonly T[]) => items[random.integer(items.length)]!
  const pool = new MemoryPool(1_000_000)
  const reached = new Set<string>()
  for (let round = 0; round < 3_000; round++) {
    const compression = pick(['none', 'none', 'gzip', 'lz4', 'snappy', 'zstd'] as const)
    const builder = new RecordBatchBuilder({ compression })
    for (let count = 1 + random.integer(12); count > 0; count--) {
      const timestamp = random.integer(8) > 0 ? nowMs + random.integer(9) : pick([nowMs - 501, nowMs + 501, -1])
      builder.append(timestamp, random.integer(9) > 0 ? random.bytes(4) : null, random.bytes(random.integer(40)))
    }
    const bytes = builder.buildSync()
    const damage = pick(['none', 'noticed', 'signed', 'signed'])
    // The length and the magic byte come first, and are needed to sign the batch again.
    const from = damage === 'signed' ? 21 : 0
    if (damage !== 'none') bytes[from + random.integer(bytes.length - from)]! ^= 1 << random.integer(8)
    if (damage === 'signed') new BatchView(bytes).recomputeCrc()
    const precheck = precheckBatch(bytes, pool)
    if (precheck === undefined) continue
    const config = { ...testLogConfig, ...pick(topics) }
    const validate = (given?: Precheck) =>
      validateRecords(new Uint8Array(bytes), {
        options: { leaderEpoch: 0, origin: 'client', precheck: given },
        config,
        nowMs,
        clock: { afterTurn: setImmediate, monotonicMs: () => 0 },
        codecs: synchronousCodecs,
        pool,
      })
    expect(await validate(precheck), `round ${round}`).toEqual(await validate())
    reached.add(`${compression} ${suitsTopic(new BatchView(bytes), precheck, config, nowMs)}`)
  }
  expect(reached.size).toBe(10)
})
