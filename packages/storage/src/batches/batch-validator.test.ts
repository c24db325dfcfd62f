import { readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { MemoryPool } from '@ottla/platform'
import { hasCommonForm } from '@ottla/protocol/compression'
import { BatchView, MessageSetBuilder, RecordBatchBuilder, writeInt32 } from '@ottla/protocol/record'
import { describe, expect, test } from 'vitest'
import type { LogConfig } from '../config.ts'
import { joined, testBatch, testLogConfig, testTimestampMs } from '../testing/test-logs.ts'
import { testMarker } from '../testing/transactions.ts'
import {
  type Accepted,
  type Rejection,
  synchronousCodecs,
  threadedCodecs,
  type ValidationContext,
  validateRecords,
} from './batch-validator.ts'

const nowMs = testTimestampMs + 1_000

function contextOf(
  config: Partial<LogConfig> = {},
  origin: 'client' | 'coordinator' | 'controller' = 'client',
): ValidationContext {
  return {
    options: { leaderEpoch: 0, origin },
    config: { ...testLogConfig, ...config },
    nowMs,
    clock: { afterTurn: setImmediate, monotonicMs: () => 0 },
    codecs: synchronousCodecs,
    pool: new MemoryPool(1_000_000),
  }
}

function rejected(bytes: Uint8Array, config: Partial<LogConfig> = {}): Rejection {
  const result = validateRecords(bytes, contextOf(config)) as Rejection
  expect(result.isValid).toBe(false)
  return result
}

function accepted(bytes: Uint8Array, config: Partial<LogConfig> = {}): Accepted & { view: BatchView } {
  const result = validateRecords(bytes, contextOf(config)) as Accepted
  expect(result).toMatchObject({ isValid: true })
  const view = new BatchView(result.bytes)
  expect(view.sizeBytes).toBe(result.bytes.length)
  expect(view.isCrcValid()).toBe(true)
  return { ...result, view }
}

/** Modifies a batch and recomputes its CRC. */
function altered(bytes: Uint8Array, change: (view: BatchView) => void): Uint8Array {
  const view = new BatchView(bytes)
  change(view)
  view.recomputeCrc()
  return bytes
}

const recordsOf = (view: BatchView) =>
  [...view.decodedRecordsSync(1e9)].map(({ offset, timestamp, value }) => [offset, timestamp, value?.length])

describe('rejects', () => {
  test.each([
    [
      'a damaged record',
      () => {
        const bytes = testBatch(3)
        bytes[80]! ^= 1
        return bytes
      },
      'CORRUPT_MESSAGE',
      false,
    ],
    [
      'an impossible length',
      () => {
        const bytes = testBatch(3)
        writeInt32(bytes, 8, 20)
        return bytes
      },
      'CORRUPT_MESSAGE',
      false,
    ],
    [
      'an unknown magic',
      () => {
        const bytes = testBatch(3)
        bytes[16] = 3
        return bytes
      },
      'CORRUPT_MESSAGE',
      false,
    ],
    ['a base offset', () => testBatch(3, { baseOffset: 5 }), 'INVALID_RECORD', true],
    ['two batches', () => joined([testBatch(1), testBatch(1)]), 'INVALID_RECORD', false],
    ['control records', () => testBatch(1, { isControl: true }), 'INVALID_RECORD', true],
    [
      'a last offset that is not that of the last record',
      () => testBatch(3, { lastOffsetDelta: 4 }),
      'INVALID_RECORD',
      true,
    ],
    [
      'a producer id without a sequence',
      () => testBatch(3, { producerId: 5, producerEpoch: 0 }),
      'INVALID_RECORD',
      true,
    ],
    [
      'no records',
      () =>
        altered(testBatch(1), (view) => {
          writeInt32(view.bytes, 57, 0)
          writeInt32(view.bytes, 23, -1)
        }),
      'INVALID_RECORD',
      true,
    ],
    [
      'fewer records than the header declares',
      () =>
        altered(testBatch(2), (view) => {
          writeInt32(view.bytes, 57, 3)
          writeInt32(view.bytes, 23, 2)
        }),
      'INVALID_RECORD',
      true,
    ],
    [
      'more records than the header declares',
      () =>
        altered(testBatch(2), (view) => {
          writeInt32(view.bytes, 57, 1)
          writeInt32(view.bytes, 23, 0)
        }),
      'INVALID_RECORD',
      true,
    ],
    [
      'an unknown codec',
      () =>
        altered(testBatch(1), (view) => {
          view.bytes[22] = 6
        }),
      'UNKNOWN_SERVER_ERROR',
      true,
    ],
    [
      'invalid compressed data',
      () =>
        altered(testBatch(1), (view) => {
          view.bytes[22] = 1
        }),
      'UNKNOWN_SERVER_ERROR',
      true,
    ],
  ] as const)('%s', (_, bytes, errorName, includesLogStart) => {
    expect(rejected(bytes())).toMatchObject({ errorName, includesLogStart, recordErrors: [] })
  })

  test('non-consecutive offsets inside a compressed batch', () => {
    for (const deltas of [
      [3, 4],
      [1, 0],
      [0, 0],
      [0, 2],
    ] as const) {
      const builder = new RecordBatchBuilder({ compression: 'gzip', lastOffsetDelta: 1 })
      for (const delta of deltas) builder.append(testTimestampMs, null, null, [], delta)
      expect(rejected(builder.buildSync())).toMatchObject({ errorName: 'UNKNOWN_SERVER_ERROR', includesLogStart: true })
    }
  })

  test('a batch larger than max.message.bytes or segment.bytes', () => {
    const bytes = testBatch(1, { valueBytes: 1000 })
    expect(rejected(bytes, { maxMessageBytes: bytes.length - 1 }).errorName).toBe('MESSAGE_TOO_LARGE')
    expect(rejected(bytes, { segmentSizeBytes: bytes.length - 1 }).errorName).toBe('RECORD_LIST_TOO_LARGE')
    accepted(bytes, { maxMessageBytes: bytes.length, segmentSizeBytes: bytes.length })
  })

  test('a batch that exceeds max.message.bytes after recompression', () => {
    const bytes = testBatch(100, { valueBytes: 100, compression: 'gzip' })
    const { errorName } = rejected(bytes, { maxMessageBytes: bytes.length + 10, compressionType: 'none' })
    expect(errorName).toBe('MESSAGE_TOO_LARGE')
  })

  test.each(['none', 'lz4'] as const)(
    'keyless records in a compacted topic, and lists each one (%s)',
    (compression) => {
      const builder = new RecordBatchBuilder({ compression })
      const key = new Uint8Array(1)
      for (const each of [key, null, key, null]) builder.append(testTimestampMs, each, key)
      const { errorName, recordErrors } = rejected(builder.buildSync(), { isCompacted: true })
      expect(errorName).toBe('INVALID_RECORD')
      expect(recordErrors.map(({ batchIndex }) => batchIndex)).toEqual([1, 3])
    },
  )

  test('a varint that is too long', () => {
    const bytes = altered(testBatch(1), (view) => view.bytes.fill(0xff, 61))
    expect(rejected(bytes)).toMatchObject({ errorName: 'UNKNOWN_SERVER_ERROR', includesLogStart: true })
  })

  test('a LogAppendTime batch from a producer, if the topic uses LogAppendTime or the timestamp is missing', () => {
    const stamped = (timestampMs: number) =>
      altered(testBatch(2), (view) => view.setMaxTimestamp('append', timestampMs))
    const { errorName, recordErrors } = rejected(stamped(nowMs), { timestampType: 'append' })
    expect([errorName, recordErrors.length]).toEqual(['INVALID_TIMESTAMP', 2])
    expect(rejected(stamped(-1)).errorName).toBe('INVALID_TIMESTAMP')
  })

  test('a batch that needs recompression but cannot be rebuilt', () => {
    for (const bytes of [
      () => testBatch(1, { timestampMs: -5 }),
      () => testBatch(1, { producerId: 5, baseSequence: 0 }),
      () => testBatch(1, { isTransactional: true }),
    ]) {
      expect(rejected(bytes(), { compressionType: 'lz4' }).errorName).toBe('UNKNOWN_SERVER_ERROR')
      accepted(bytes())
    }
  })

  test("timestamps too far from the broker's time", () => {
    const limits = { timestampBeforeMaxMs: 5_000, timestampAfterMaxMs: 2_000 }
    const at = (timestampMs: number) => testBatch(1, { timestampMs })
    expect(rejected(at(nowMs - 5_001), limits)).toMatchObject({
      errorName: 'INVALID_TIMESTAMP',
      includesLogStart: true,
    })
    expect(rejected(at(nowMs + 2_001), limits).recordErrors.length).toBe(1)
    expect(rejected(at(2 ** 63), limits).errorName).toBe('INVALID_TIMESTAMP')
    expect(rejected(at(-(2 ** 63)), { timestampAfterMaxMs: 2_000 }).errorName).toBe('INVALID_TIMESTAMP')
    accepted(at(nowMs - 5_000), limits)
    accepted(at(nowMs + 2_000), limits)
    accepted(at(-1), limits)
    accepted(at(nowMs + 2_001), { ...limits, timestampType: 'append' })
  })
})

describe('stores unchanged', () => {
  test.each(['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const)('a typical client batch (%s)', (compression) => {
    const bytes = testBatch(20, { compression, valueBytes: 50 })
    const copy = bytes.slice()
    expect(accepted(bytes).bytes).toBe(bytes)
    expect(bytes).toEqual(copy)
  })

  test('shifted offsets, unused attribute bits and full 64-bit timestamps', () => {
    const builder = new RecordBatchBuilder({ lastOffsetDelta: 1 })
    builder.append(2 ** 63, null, null, [], 3)
    builder.append(-(2 ** 63), null, null, [], 4)
    const bytes = altered(builder.buildSync(), (view) => {
      view.bytes[22]! |= 0xc0
    })
    const copy = bytes.slice()
    expect(accepted(bytes).bytes).toEqual(copy)
  })

  test('only the complete batches of empty or truncated input', () => {
    expect(validateRecords(new Uint8Array(0), contextOf())).toMatchObject({ isValid: true, bytes: new Uint8Array(0) })
    expect(validateRecords(testBatch(1).subarray(0, 50), contextOf())).toMatchObject({
      isValid: true,
      bytes: new Uint8Array(0),
    })
    const bytes = joined([testBatch(1), testBatch(2).subarray(0, 30)])
    expect(accepted(bytes).view.recordCount).toBe(1)
  })
})

describe('corrects', () => {
  test('a wrong maximum timestamp', () => {
    const bytes = altered(testBatch(3), (view) => view.setMaxTimestamp('create', 5))
    expect(accepted(bytes).view.maxTimestamp).toBe(testTimestampMs + 2)
  })

  test('a LogAppendTime flag set by the producer', () => {
    const bytes = altered(testBatch(3), (view) => view.setMaxTimestamp('append', 5))
    const { view } = accepted(bytes)
    expect([view.timestampType, view.maxTimestamp]).toEqual(['create', 5])
  })
})

describe('topic settings', () => {
  test.each(['none', 'gzip', 'zstd'] as const)(
    'LogAppendTime is set without rewriting the records (%s)',
    (compression) => {
      const { view, logAppendTimeMs } = accepted(testBatch(3, { compression }), { timestampType: 'append' })
      expect([view.timestampType, view.maxTimestamp, logAppendTimeMs]).toEqual(['append', nowMs, nowMs])
      expect(recordsOf(view).map(([, timestamp]) => timestamp)).toEqual([nowMs, nowMs, nowMs])
    },
  )

  test("batches are recompressed with the topic's codec", () => {
    const compressions = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const
    for (const from of compressions) {
      for (const to of compressions) {
        const sent = { compression: from, valueBytes: 30, producerId: 8, producerEpoch: 2, baseSequence: 1 }
        const { view } = accepted(testBatch(20, sent), { compressionType: to })
        expect(view.compression).toBe(to)
        expect(recordsOf(view)).toEqual(recordsOf(new BatchView(testBatch(20, { valueBytes: 30 }))))
        expect([view.producerId, view.producerEpoch, view.lastSequence]).toEqual([8, 2, 20])
      }
    }
  })

  test("recompression uses the topic's compression level", async () => {
    const sizeBy = async (compressionType: 'gzip' | 'zstd', level: number) => {
      const builder = new RecordBatchBuilder()
      for (let index = 0; index < 3_000; index += 1) {
        const text = `{"id":${Math.imul(index, 0x9e3779b1) >>> 12},"name":"user ${index % 97}"}`
        builder.append(testTimestampMs, null, Buffer.from(text))
      }
      const compressionLevels = { ...testLogConfig.compressionLevels, [compressionType]: level }
      const context = { ...contextOf({ compressionType, compressionLevels }), codecs: threadedCodecs }
      return ((await validateRecords(builder.buildSync(), context)) as Accepted).bytes.length
    }
    expect(await sizeBy('gzip', 9)).toBeLessThan(await sizeBy('gzip', 1))
    expect(await sizeBy('gzip', -1)).toBe(await sizeBy('gzip', 6))
    expect(await sizeBy('zstd', 19)).toBeLessThan(await sizeBy('zstd', 1))
    expect(await sizeBy('zstd', 1)).toBeLessThan(await sizeBy('zstd', -50))
  })

  test('recompression makes offsets consecutive and clears unused attribute bits', () => {
    for (const compression of ['none', 'gzip'] as const) {
      const sent = { compression, lastOffsetDelta: 1, producerId: 7, producerEpoch: 1, baseSequence: 3 }
      const builder = new RecordBatchBuilder(sent)
      builder.append(testTimestampMs, null, new Uint8Array(3), [{ key: 'h', value: null }], 5)
      builder.append(testTimestampMs - 10, null, new Uint8Array(4), [], 6)
      const { view } = accepted(builder.buildSync(), { compressionType: 'lz4' })
      expect(recordsOf(view)).toEqual([
        [0, testTimestampMs, 3],
        [1, testTimestampMs - 10, 4],
      ])
      expect([view.compression, view.producerId, view.baseSequence, view.maxTimestamp]).toEqual([
        'lz4',
        7,
        3,
        testTimestampMs,
      ])
      const bits = altered(testBatch(1, { compression }), (each) => {
        each.bytes[22]! |= 0xc0
      })
      expect(accepted(bits, { compressionType: 'lz4' }).view.attributes).toBe(3)
    }
  })

  test('recompression takes LogAppendTime timestamps from the header and clears record attributes', () => {
    const bytes = altered(testBatch(2), (view) => {
      view.bytes[62] = 0xff
      view.setMaxTimestamp('append', testTimestampMs + 7)
    })
    const { view } = accepted(bytes, { compressionType: 'gzip' })
    expect([view.timestampType, view.baseTimestamp, view.maxTimestamp]).toEqual([
      'create',
      testTimestampMs + 7,
      testTimestampMs + 7,
    ])
    const cursor = view.decodedRecordsSync(1e9)
    expect([cursor.moveNext(), cursor.attributes]).toEqual([true, 0])
  })

  test('rewriting the attributes keeps only the defined bits', () => {
    const bits = (count: number) =>
      altered(testBatch(count), (view) => {
        view.bytes[21] = 0x80
        view.bytes[22]! |= 0xc0
      })
    expect(accepted(bits(1), { timestampType: 'append' }).view.attributes).toBe(0x48)
    const wrongTime = altered(bits(2), (view) => view.setMaxTimestamp('create', 5))
    expect(accepted(wrongTime).view.attributes).toBe(0x40)
  })

  test('recompression works with threaded codecs', async () => {
    const context = { ...contextOf({ compressionType: 'zstd' }), codecs: threadedCodecs }
    const result = (await validateRecords(
      testBatch(2000, { compression: 'zstd', valueBytes: 100 }),
      context,
    )) as Accepted
    expect(new BatchView(result.bytes).isCrcValid()).toBe(true)
    const damaged = altered(testBatch(2000, { compression: 'zstd', valueBytes: 100 }), (view) =>
      view.bytes.fill(0, 70, 90),
    )
    expect(await validateRecords(damaged, context)).toMatchObject({ errorName: 'UNKNOWN_SERVER_ERROR' })
  })
})

describe('unusually compressed data', () => {
  interface Form {
    readonly form: string
    readonly records: number
    readonly kafka: string
    readonly java: boolean
    readonly librdkafka?: boolean
    readonly hex: string
  }
  const lines = readFileSync(new URL('../../testdata/compressed-forms.jsonl', import.meta.url), 'utf8').trimEnd()
  const forms: Form[] = lines.split('\n').map((line) => JSON.parse(line))
  const bytesOf = ({ hex }: Form) => new Uint8Array(Buffer.from(hex, 'hex'))

  test('is accepted or rejected as in Kafka', () => {
    const outcomes = forms.map((form) => {
      const result = validateRecords(bytesOf(form), contextOf()) as Rejection
      return [form.form, result.isValid ? 'NONE' : result.errorName]
    })
    expect(outcomes).toEqual(forms.map(({ form, kafka }) => [form, kafka]))
  })

  test('is stored in a form that every client can read', () => {
    for (const form of forms.filter(({ kafka }) => kafka === 'NONE')) {
      const bytes = bytesOf(form)
      const { view } = accepted(bytes.slice())
      const content = view.decodedRecordsSync(1e9).bytes
      const isAsItCame = Buffer.compare(view.bytes, bytes) === 0
      expect({ ...form, records: recordsOf(view).length }).toEqual(form)
      // The broker does not verify an lz4 frame's content checksum, so a batch with a wrong one is treated as readable
      // here. Only librdkafka verifies that checksum and rejects such a batch.
      const isReadable = (form.java && form.librdkafka) || form.form === 'lz4: wrong content checksum'
      expect({ ...form, isReadable: isReadable || !isAsItCame }).toMatchObject({ form: form.form, isReadable: true })
      expect(hasCommonForm(view.compression!, view.recordsBytes, content.length)).toBe(true)
    }
  })

  // Kafka 4.3.1 gave these results. A value of 65,525 bytes fills the block.
  test.each([
    { valueBytes: 100, hasShortCopy: false, taken: [4, 5, 6] },
    { valueBytes: 100, hasShortCopy: true, taken: [5, 6] },
    { valueBytes: 65_520, hasShortCopy: false, taken: [3, 4, 5, 6] },
    { valueBytes: 65_520, hasShortCopy: true, taken: [5, 6] },
    { valueBytes: 65_525, hasShortCopy: false, taken: [5, 6] },
    { valueBytes: 65_525, hasShortCopy: true, taken: [] },
  ])('is rejected if an lz4 block ends too soon after a copy: %j', ({ valueBytes, hasShortCopy, taken }) => {
    const builder = new RecordBatchBuilder()
    builder.append(testTimestampMs, null, Buffer.alloc(valueBytes, 'a'))
    const plain = Buffer.from(builder.buildSync())
    const records = plain.subarray(61)
    const head = records.subarray(0, records.indexOf('aaa') + 1)
    const isTaken = (lastLiterals: number) => {
      const rest = records.length - head.length - lastLiterals - (hasShortCopy ? 23 : 19)
      const block = [
        ...[(head.length << 4) | 15, ...head, 1, 0, ...Buffer.alloc(Math.floor(rest / 255), 255), rest % 255],
        ...(hasShortCopy ? [0, 1, 0] : []),
        ...[lastLiterals << 4, ...records.subarray(-lastLiterals)],
      ]
      const frame = [...Buffer.from('04224d18604082', 'hex'), block.length, block.length >> 8, 0, 0, ...block]
      const bytes = Uint8Array.of(...plain.subarray(0, 61), ...frame, 0, 0, 0, 0)
      writeInt32(bytes, 8, bytes.length - 12)
      altered(bytes, (view) => view.bytes.set([0, 3], 21))
      // A log may already hold such a batch.
      expect(recordsOf(new BatchView(bytes))).toEqual([[0, testTimestampMs, valueBytes]])
      return (validateRecords(bytes, contextOf()) as Accepted).isValid
    }
    expect([1, 3, 4, 5, 6].filter(isTaken)).toEqual(taken)
  })

  test('is rejected if a legacy message uses linked lz4 blocks', () => {
    const builder = new MessageSetBuilder({ magic: 1, compression: 'lz4' })
    builder.append(0, testTimestampMs, null, new Uint8Array(10))
    const bytes = builder.buildSync()
    const flagsAt = bytes.indexOf(0x18, 30) + 1
    bytes[flagsAt]! &= ~0x20
    writeInt32(bytes, 12, crc32(bytes.subarray(16)) | 0)
    expect(rejected(bytes).message).toMatch(/^lz4 blocks that refer/)
  })
})

describe('highly compressed batches', () => {
  const nearlyNothing = new Uint8Array(1_000_000)

  /**
   * Builds a batch that holds the given number of megabytes of zeros. One of its records is larger than the chunks that
   * the validator decompresses at a time.
   */
  function largeBatch(megabytes: number, compression: 'gzip' | 'snappy' | 'lz4' | 'zstd'): Uint8Array {
    const builder = new RecordBatchBuilder({ compression, initialBytes: megabytes * 1_000_000 })
    for (let index = 3; index < megabytes; index += 1)
      builder.append(testTimestampMs + index, nearlyNothing.subarray(0, 5), nearlyNothing)
    builder.append(testTimestampMs, null, new Uint8Array(3_000_000), [{ key: 'h', value: null }])
    return builder.buildSync().slice()
  }

  test.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)('are accepted (%s)', { tags: 'slow' }, async (compression) => {
    for (const codecs of [threadedCodecs, synchronousCodecs]) {
      const config = { maxMessageBytes: 2_000_000 }
      const bytes = largeBatch(20, compression)
      const wrongTime = altered(bytes.slice(), (view) => view.setMaxTimestamp('create', 5))
      const stored = (await validateRecords(wrongTime, { ...contextOf(config), codecs })) as Accepted
      expect(Buffer.compare(stored.bytes, bytes)).toBe(0)
      const compacted = await validateRecords(bytes.slice(), { ...contextOf({ ...config, isCompacted: true }), codecs })
      expect(compacted).toMatchObject({ isValid: false, recordErrors: [{ batchIndex: 17 }] })
    }
  })

  test('can be recompressed, but are rejected if they would be stored uncompressed', { tags: 'slow' }, async () => {
    const convert = async (compressionType: 'lz4' | 'none') => {
      const context = contextOf({ compressionType, maxMessageBytes: 1_000_000 })
      return validateRecords(largeBatch(20, 'gzip'), { ...context, codecs: threadedCodecs })
    }
    const { bytes } = (await convert('lz4')) as Accepted
    const view = new BatchView(bytes)
    expect([view.compression, view.recordCount, view.decodedRecordsSync(1e9).bytes.length > 19_000_000]).toEqual([
      'lz4',
      18,
      true,
    ])
    expect(await convert('none')).toMatchObject({ errorName: 'MESSAGE_TOO_LARGE' })
  })

  test('are rejected without decompression if they exceed the decompressed size limit', async () => {
    // Each four-byte zstd block expands to 128 KiB.
    const blocks = Buffer.concat([
      Buffer.from('28b52ffd0058', 'hex'),
      Buffer.alloc(12_000, '02001000', 'hex'),
      Buffer.from('03001000', 'hex'),
    ])
    const bomb = new Uint8Array(61 + blocks.length)
    bomb.set(testBatch(1, { compression: 'zstd' }).subarray(0, 61))
    bomb.set(blocks, 61)
    writeInt32(bomb, 8, bomb.length - 12)
    new BatchView(bomb).recomputeCrc()
    for (const codecs of [threadedCodecs, synchronousCodecs]) {
      expect(await validateRecords(bomb, { ...contextOf(), codecs })).toMatchObject({ errorName: 'MESSAGE_TOO_LARGE' })
    }
  })
})

describe('the decompression buffer', () => {
  const large = () => testBatch(1000, { compression: 'snappy', valueBytes: 100 })

  test('is allocated once and reused', async () => {
    const context = contextOf()
    for (let round = 0; round < 3; round += 1) {
      expect(await validateRecords(large(), context)).toMatchObject({ isValid: true })
      expect(context.pool.freeBytes).toBeGreaterThan(100_000)
      expect(context.pool.freeBytes).toBeLessThan(200_000)
    }
  })

  test('is kept until recompression finishes', async () => {
    const context = { ...contextOf({ compressionType: 'zstd' }), codecs: threadedCodecs }
    const stored = (await validateRecords(large(), context)) as Accepted
    expect(context.pool.freeBytes).toBeGreaterThan(100_000)
    const values = [...new BatchView(stored.bytes).decodedRecordsSync(1_000_000)].map(({ value }) => value!.length)
    expect(values).toEqual(Array(1000).fill(100))
  })
})

describe('legacy messages', () => {
  const messages = (magic: 0 | 1, compression: 'none' | 'gzip') => {
    const builder = new MessageSetBuilder({ magic, compression })
    for (let index = 0; index < 3; index += 1)
      builder.append(index, testTimestampMs + index, new Uint8Array(1), new Uint8Array(10 + index))
    return builder.buildSync()
  }

  test.each([0, 1] as const)('of magic %i are converted to one batch with the same codec', (magic) => {
    for (const compression of ['none', 'gzip'] as const) {
      const { view } = accepted(messages(magic, compression))
      expect([view.magic, view.compression, view.recordCount]).toEqual([2, compression, 3])
      const first = magic === 0 ? -1 : testTimestampMs
      expect(recordsOf(view)[0]).toEqual([0, first, 10])
    }
  })

  test('with a wrong checksum are rejected', () => {
    const bytes = messages(1, 'none')
    bytes[30]! ^= 1
    expect(rejected(bytes)).toMatchObject({ errorName: 'CORRUPT_MESSAGE', includesLogStart: false })
  })

  test('with mixed magic values are rejected', () => {
    expect(rejected(joined([messages(0, 'none'), messages(1, 'none')])).errorName).toBe('INVALID_RECORD')
    expect(rejected(joined([messages(1, 'none'), testBatch(1)])).errorName).toBe('INVALID_RECORD')
  })

  test("are subject to the topic's settings", () => {
    expect(accepted(messages(1, 'gzip'), { compressionType: 'lz4', timestampType: 'append' }).view).toMatchObject({
      compression: 'lz4',
      maxTimestamp: nowMs,
    })
    expect(rejected(messages(1, 'none'), { maxMessageBytes: 30 }).errorName).toBe('MESSAGE_TOO_LARGE')
  })
})

describe('appends from the broker itself', () => {
  test('may contain several batches and control records', () => {
    const bytes = joined([testBatch(1, { isControl: true }), testBatch(2)])
    for (const origin of ['coordinator', 'controller'] as const) {
      expect(validateRecords(bytes, contextOf({}, origin))).toEqual({ isValid: true, bytes, logAppendTimeMs: -1 })
    }
  })

  test("use the topic's codec for coordinator records, but not for markers", () => {
    const config = { compressionType: 'gzip', timestampType: 'append' } as const
    const transactional = { producerId: 7, producerEpoch: 1, baseSequence: -1, isTransactional: true }
    const records = validateRecords(testBatch(20, transactional), contextOf(config, 'coordinator')) as Accepted
    const view = new BatchView(records.bytes)
    expect(view).toMatchObject({ ...transactional, compression: 'gzip', maxTimestamp: nowMs })
    expect(view.isCrcValid()).toBe(true)
    const marker = validateRecords(testMarker('ABORT', 7), contextOf(config, 'coordinator')) as Accepted
    expect(new BatchView(marker.bytes)).toMatchObject({ compression: 'none', isControl: true, maxTimestamp: nowMs })
    const controller = validateRecords(testBatch(20), contextOf(config, 'controller')) as Accepted
    expect(new BatchView(controller.bytes).compression).toBe('none')
  })

  test('use LogAppendTime in internal topics, but not in the metadata log', () => {
    const internal = validateRecords(testBatch(1), contextOf({ timestampType: 'append' }, 'coordinator')) as Accepted
    expect(new BatchView(internal.bytes).maxTimestamp).toBe(nowMs)
    const controller = validateRecords(testBatch(1), contextOf({ timestampType: 'append' }, 'controller')) as Accepted
    expect(new BatchView(controller.bytes).maxTimestamp).toBe(testTimestampMs)
  })
})

describe('one unusual record among many', () => {
  const recordCount = 50

  function batchWith(change: (index: number) => { timestampMs?: number; key?: Uint8Array; offsetDelta?: number }) {
    const builder = new RecordBatchBuilder({})
    for (let index = 0; index < recordCount; index += 1) {
      const { timestampMs = testTimestampMs, key, offsetDelta } = { key: new Uint8Array(2), ...change(index) }
      builder.append(timestampMs, key, new Uint8Array(20), [], offsetDelta)
    }
    return builder.buildSync()
  }

  test('is detected if its timestamp is too early or too late', () => {
    const limits = { timestampBeforeMaxMs: 2_000, timestampAfterMaxMs: 3_000 }
    const at = (index: number, timestampMs: number) => batchWith((other) => (other === index ? { timestampMs } : {}))
    for (const index of [0, 1, 30, recordCount - 1]) {
      accepted(at(index, nowMs - 2_000), limits)
      accepted(at(index, nowMs + 3_000), limits)
      for (const timestampMs of [nowMs - 2_001, nowMs + 3_001]) {
        expect(rejected(at(index, timestampMs), limits)).toMatchObject({
          errorName: 'INVALID_TIMESTAMP',
          recordErrors: [{ batchIndex: index }],
        })
      }
    }
  })

  test('is detected if its key is missing', () => {
    const keyless = (index: number) => {
      const builder = new RecordBatchBuilder({})
      for (let other = 0; other < recordCount; other += 1) {
        builder.append(testTimestampMs, other === index ? null : new Uint8Array(1), null)
      }
      return builder.buildSync()
    }
    for (const index of [0, 30, recordCount - 1]) {
      expect(rejected(keyless(index), { isCompacted: true }).recordErrors).toMatchObject([{ batchIndex: index }])
    }
  })

  test('corrects the header if it has the largest timestamp', () => {
    for (const index of [0, 30, recordCount - 1]) {
      const bytes = altered(
        batchWith((other) => (other === index ? { timestampMs: testTimestampMs + 7 } : {})),
        (view) => view.setMaxTimestamp('create', testTimestampMs),
      )
      expect(accepted(bytes).view.maxTimestamp).toBe(testTimestampMs + 7)
    }
  })
})

test('keeps the records of an lz4 batch while it is recompressed and the next one is validated', async () => {
  const values = [1, 2].map((step) => Uint8Array.from({ length: 20_000 }, (_, index) => (index * index * step) % 9_973))
  const compress: typeof synchronousCodecs.compress = (...args) =>
    Promise.resolve().then(() => synchronousCodecs.compress(...args))
  const context = { ...contextOf({ compressionType: 'gzip' }), codecs: { ...synchronousCodecs, compress } }
  const stored = values.map(async (value) => {
    const builder = new RecordBatchBuilder({ compression: 'lz4' })
    builder.append(testTimestampMs, null, value)
    const { bytes } = (await validateRecords(builder.buildSync(), context)) as Accepted
    return [...new BatchView(bytes).decodedRecordsSync(1_000_000)][0]!.value
  })
  expect(await Promise.all(stored)).toEqual(values)
})

test('lets other work run between the compressed batches of a large request', async () => {
  let nowMs = 0
  const context = { ...contextOf(), clock: { afterTurn: setImmediate, monotonicMs: () => (nowMs += 6) } }
  const results = [1, 2, 3].map(() => validateRecords(testBatch(10, { compression: 'gzip' }), context))
  expect(results.map((result) => result instanceof Promise)).toEqual([false, false, true])
  expect(await Promise.all(results)).toMatchObject(Array(3).fill({ isValid: true }))
})
