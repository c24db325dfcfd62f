import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8'

/**
 * Makes V8 collect garbage after a fixed amount of heap growth, and limits its young generation. Every server calls it
 * once. V8's own rules suit neither kind of server:
 *
 * - A broker's live objects take about 10 MB, and record data passes through off-heap buffers that count against the same
 *   limit. V8 lets such a heap grow by about 20 MB, so that collections take half of the broker's CPU.
 * - If many objects survive, as in a cache, V8 grows the young generation to 128 MB on Node.js 24, and the old generation
 *   to four times its live objects.
 * - If one batch of records survives a collection, V8 may allocate all later ones in the old generation (pretenuring).
 *   They and their buffers then wait for a full collection.
 *
 * V8's flag is a percentage of the live heap, which can change fast, so the flags follow every collection.
 */
export function limitHeapGrowth(garbageMib = 48): void {
  const [limitsYoung, limitsOld] = [!hasUserFlag(YOUNG_FLAGS), !hasUserFlag(OLD_FLAGS)]
  let mustStopPretenuring = !hasUserFlag(PRETENURING_FLAGS)
  const startMs = performance.now()
  let [currentFactor, currentPercent] = [SEMI_SPACE_FACTOR, 0]
  new PerformanceObserver(() => {
    let [semiSpaceBytes, oldBytes] = [0, 0]
    for (const space of getHeapSpaceStatistics()) {
      if (space.space_name === 'new_space') semiSpaceBytes = space.space_used_size + space.space_available_size
      else oldBytes += space.space_used_size
    }
    // V8 reads `--max-semi-space-size` only at its start, but the factor at each growth. An idle heap shrinks, and must
    // then be able to grow again.
    const factor = semiSpaceBytes * SEMI_SPACE_FACTOR > SEMI_SPACE_BYTES_MAX ? 1 : SEMI_SPACE_FACTOR
    if (limitsYoung && factor !== currentFactor) setFlagsFromString(`--semi-space-growth-factor=${factor}`)
    currentFactor = factor
    // V8 rejects all cached code once a flag has changed, so wait until `runScript` has written its cache.
    const isStarting = performance.now() - startMs < FIRST_AFTER_MS
    // V8 begins to pretenure when the young generation has its full size, and optimized code keeps that decision.
    if (mustStopPretenuring && (!isStarting || factor === 1)) {
      setFlagsFromString('--no-allocation-site-pretenuring')
      mustStopPretenuring = false
    }
    if (!limitsOld || isStarting) return
    const percent = Math.max(PERCENT_MIN, computePercent(garbageMib * 1024 * 1024, oldBytes))
    if (percent !== currentPercent) setFlagsFromString(`--heap-growing-percent=${percent}`)
    currentPercent = percent
  }).observe({ type: 'gc' })
}

function computePercent(stepBytes: number, heapBytes: number): number {
  return Math.trunc((100 * stepBytes) / Math.max(LIVE_BYTES_MIN, heapBytes))
}

function hasUserFlag(names: RegExp): boolean {
  // V8 accepts underscores in place of hyphens.
  return names.test([...process.execArgv, process.env.NODE_OPTIONS].join(' ').replaceAll('_', '-'))
}

const OLD_FLAGS = /-heap-growing-percent/
const PRETENURING_FLAGS = /-allocation-site-pretenuring/
const YOUNG_FLAGS = /-semi-space-/
/** The young generation has two semi-spaces. */
const SEMI_SPACE_BYTES_MAX = 16 * 1024 * 1024
/** V8's default. */
const SEMI_SPACE_FACTOR = 2
const PERCENT_MIN = 50
const LIVE_BYTES_MIN = 8 * 1024 * 1024
const FIRST_AFTER_MS = 1_000
