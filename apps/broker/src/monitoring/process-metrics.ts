import { readFileSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { getHeapStatistics } from 'node:v8'
import { version } from '@ottla/app-kit/version'
import { processMetrics } from '@ottla/broker'
import type { MetricDefinition, MetricRegistry, MetricSeries } from '@ottla/platform'

/** Linux counts the disk traffic of a process in blocks of this size. */
const BLOCK_BYTES = 512

/** Registers the Kafka metrics that describe the process rather than the broker. */
export function observeProcess(registry: MetricRegistry): void {
  const observeTotal = (definition: MetricDefinition, read: () => number) =>
    registry.observeAll(definition, () => [{ labels: {}, value: read() }])
  const atStart = performance.eventLoopUtilization()
  registry.gauge(processMetrics.appInfo, { version }).set(1)
  registry.gauge(processMetrics.startTimeMs).set(Math.round(performance.timeOrigin))
  observeTotal(processMetrics.idleSeconds, () => performance.eventLoopUtilization(atStart).idle / 1_000)
  registry.observe(processMetrics.heapUsedRatio, () => {
    const heap = getHeapStatistics()
    return heap.used_heap_size / heap.heap_size_limit
  })
  if (process.platform !== 'linux') return
  observeTotal(processMetrics.diskReadBytes, () => process.resourceUsage().fsRead * BLOCK_BYTES)
  observeTotal(processMetrics.diskWriteBytes, () => process.resourceUsage().fsWrite * BLOCK_BYTES)
  registry.observeAll(processMetrics.diskReadChars, () => readIoField('rchar'))
  registry.observeAll(processMetrics.diskWriteChars, () => readIoField('wchar'))
  registry.observeAll(processMetrics.diskReadCalls, () => readIoField('syscr'))
  registry.observeAll(processMetrics.diskWriteCalls, () => readIoField('syscw'))
  registry.observeAll(processMetrics.diskCancelledBytes, () => readIoField('cancelled_write_bytes'))
}

function readIoField(field: string): MetricSeries[] {
  try {
    const found = new RegExp(`^${field}: (\\d+)`, 'm').exec(readFileSync('/proc/self/io', 'latin1'))
    return found === null ? [] : [{ labels: {}, value: Number(found[1]) }]
  } catch {
    // Some kernels and sandboxes do not have the file, and a process without free descriptors still needs its metrics.
    return []
  }
}
