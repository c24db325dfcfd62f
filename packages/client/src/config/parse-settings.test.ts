import { expect, it } from 'vitest'
import { parseSettings } from './parse-settings.ts'
import { producerSettings } from './producer-settings.ts'

const parse = (options: object) =>
  parseSettings(producerSettings, options, { owner: 'producer', others: ['partitioner'] })

it('accepts camelCase and dotted names, with typed or string values', () => {
  const config = parse({ lingerMs: 7, 'batch.size': '100', 'enable.idempotence': 'FALSE', acks: '1', partitioner: 'x' })
  expect(config).toMatchObject({
    lingerMs: 7,
    batchSize: 100,
    enableIdempotence: false,
    acks: '1',
    retries: 2147483647,
  })
})

it('reports all problems at once, and suggests the closest name for an unknown setting', () => {
  const options = { lingerMs: -1, compressionType: 'brotli', bacthSize: 1, 'linger.ms': 3 }
  expect(() => parse(options)).toThrow(
    [
      'lingerMs=-1: expected an integer of at least 0',
      'compressionType="brotli": expected one of none, gzip, snappy, lz4, zstd',
      'bacthSize is not a producer setting; did you mean batchSize?',
      'lingerMs and linger.ms are the same setting: give one of them',
    ].join('\n'),
  )
})
