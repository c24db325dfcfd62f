import { PerformanceObserver } from 'node:perf_hooks'
import { getHeapSpaceStatistics, getHeapStatistics, setFlagsFromString } from 'node:v8'

/**
 * Makes V8 collect garbage after a fixed amount of heap growth, rather than a percentage of the live heap.
 *
 * A broker's live objects take about 10 MB, and record data passes through off-heap buffers that count against the same
 * limit. V8 lets such a heap grow by about 20 MB, so it collects about a hundred times per gigabyte produced, which
 * takes half of the broker's CPU. With room for `GARBAGE_BYTES` it collects only a few times.
 *
 * V8's flag is a percentage of the live heap, so it is adjusted periodically, and left at V8's default when the live
 * heap is large.
 */
export function growHeapByFixedStep(): void {
  if (hasUserFlag(OLD_FLAGS)) return
  const adjust = () => {
    const percent = computePercent(GARBAGE_BYTES, getHeapStatistics().used_heap_size)
    setFlagsFromString(`--heap-growing-percent=${percent < PERCENT_MIN ? V8_DECIDES : percent}`)
  }
  // V8 rejects all cached code, including Node's own, once a flag has changed. The first adjustment is therefore
  // delayed until after startup, when `runScript` has written its cache.
  setTimeout(adjust, FIRST_AFTER_MS).unref()
  setInterval(adjust, ADJUST_INTERVAL_MS).unref()
}

/**
 * Like `growHeapByFixedStep`, for a server that keeps filling and dropping caches of objects.
 *
 * Because so much survives, V8 would grow the young generation to 128 MB on Node.js 24, and the old generation to four
 * times its live objects. The live heap also changes too fast for a timer, so the flags follow every collection.
 */
export function limitHeapGrowth(): void {
  const [limitsYoung, limitsOld] = [!hasUserFlag(YOUNG_FLAGS), !hasUserFlag(OLD_FLAGS)]
  let currentFactor = SEMI_SPACE_FACTOR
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
    if (limitsOld && performance.now() > FIRST_AFTER_MS)
      setFlagsFromString(
        `--heap-growing-percent=${Math.max(PERCENT_MIN, computePercent(LIMITED_GARBAGE_BYTES, oldBytes))}`,
      )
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
const YOUNG_FLAGS = /-semi-space-/
/** The limit of Node.js 20. The young generation has two semi-spaces. */
const SEMI_SPACE_BYTES_MAX = 16 * 1024 * 1024
/** V8's default. */
const SEMI_SPACE_FACTOR = 2
const GARBAGE_BYTES = 64 * 1024 * 1024
const LIMITED_GARBAGE_BYTES = 48 * 1024 * 1024
const PERCENT_MIN = 50
const V8_DECIDES = 0
const LIVE_BYTES_MIN = 8 * 1024 * 1024
const FIRST_AFTER_MS = 1_000
const ADJUST_INTERVAL_MS = 10_000
