import { getHeapStatistics, setFlagsFromString } from 'node:v8'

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
  // V8 rejects all cached code, including Node's own, once a flag has changed. The first adjustment is therefore
  // delayed until after startup, when `runScript` has written its cache.
  setTimeout(adjust, FIRST_AFTER_MS).unref()
  setInterval(adjust, ADJUST_INTERVAL_MS).unref()
}

function adjust(): void {
  const liveBytes = Math.max(LIVE_BYTES_MIN, getHeapStatistics().used_heap_size)
  const percent = Math.trunc((100 * GARBAGE_BYTES) / liveBytes)
  setFlagsFromString(`--heap-growing-percent=${percent < PERCENT_MIN ? V8_DECIDES : percent}`)
}

const GARBAGE_BYTES = 64 * 1024 * 1024
const PERCENT_MIN = 50
const V8_DECIDES = 0
const LIVE_BYTES_MIN = 8 * 1024 * 1024
const FIRST_AFTER_MS = 1_000
const ADJUST_INTERVAL_MS = 10_000
