import { describe, expect, it } from 'vitest'
import { fuzzDamage, fuzzRoundTrip, fuzzTargets } from './fuzz.ts'
import { loadSchema } from './load-schema.ts'

const targets = fuzzTargets(await loadSchema())
const options = { seed: 20_240_229, runs: 5 }

describe('every message', () => {
  it('has a codec', () => {
    expect(targets.filter(({ codec }) => codec === undefined)).toEqual([])
    expect(targets.length).toBeGreaterThan(250)
  })

  it('round-trips with any values', { tags: 'slow' }, async () => {
    for (const target of targets) await fuzzRoundTrip(target, options)
  })

  it('decodes corrupt bytes to a value or throws a DecodeError', { tags: 'slow' }, async () => {
    for (const target of targets) await fuzzDamage(target, options)
  })
})
