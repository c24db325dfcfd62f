/** The growth that counts as noise, in addition to `NOISE_SHARE` of the earlier value. */
const NOISE = { residentMb: 10, heapMb: 1, codeMb: 4, buffersMb: 8, descriptors: 5, timers: 5 }
const NOISE_SHARE = 0.05
const SAMPLES_MIN = 12

type Resource = keyof typeof NOISE
export type Sample = Readonly<Record<Resource, number>>

export interface Trend {
  readonly resource: Resource
  /** The median of each quarter of the run. */
  readonly quarters: readonly number[]
  readonly peak: number
  readonly isFlat: boolean
}

/** Compares the last quarter of a run with the second. In the first, caches fill and nothing has expired yet. */
export function findTrends(samples: readonly Sample[]): Trend[] {
  if (samples.length < SAMPLES_MIN) throw new Error(`a trend needs ${SAMPLES_MIN} samples, not ${samples.length}`)
  return (Object.keys(NOISE) as Resource[]).map((resource) => {
    const values = samples.map((sample) => sample[resource])
    const size = values.length / 4
    const quarters = [0, 1, 2, 3].map((index) => median(values.slice(index * size, (index + 1) * size)))
    const [, second, third, last] = quarters as [number, number, number, number]
    const noise = second * NOISE_SHARE + NOISE[resource]
    // A busy machine fills the caches later. A steady leak beyond the noise adds at least half of it in each quarter.
    const isFlat = last - second <= noise || last - third <= noise / 4
    return { resource, quarters, peak: values.reduce((a, b) => Math.max(a, b)), isFlat }
  })
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1]!
}
