// @module-tag end-to-end
import { expect, test } from 'vitest'
import { transformExactlyOnce } from './index.ts'
import { processorsAbsent } from './processor.ts'

test('a transactional consume-transform-produce pipeline writes each record once, whichever process is killed', {
  timeout: 180_000,
}, async ({ skip }) => {
  const absent = await processorsAbsent()
  if (absent !== undefined) {
    process.stderr.write(`exactly once: not tried: ${absent}\n`)
    skip(absent)
  }
  const options = { rounds: 3, seed: 4, recordsPerPartition: 500, processorsPerStage: 1, pauseMsMax: 200 }
  expect(await transformExactlyOnce(options)).toMatchObject({
    records: 1_000,
    kills: { broker: 1, processor: 1, frozen: 1 },
  })
})
