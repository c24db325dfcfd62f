// Preloaded into a broker by the soak test. Appends the process's resource use to a file in its working directory.
const { appendFileSync, readdirSync } = require('node:fs')
const { constants, PerformanceObserver } = require('node:perf_hooks')
const { isMainThread } = require('node:worker_threads')

if (isMainThread) {
  // Node lists only the timers that keep the process alive, and most of a broker's timers do not.
  const timers = new Set()
  for (const name of ['setTimeout', 'setInterval']) {
    const start = globalThis[name]
    globalThis[name] = (...args) => {
      const timer = start(...args)
      timers.add(timer)
      return timer
    }
  }
  const countTimers = () => {
    for (const timer of timers) if (timer._destroyed) timers.delete(timer)
    return timers.size
  }
  setInterval(countTimers, 500).unref()

  // A forced collection would lower the resident size, so the heap is measured after the collections that V8 starts.
  let heapBytes = 0
  new PerformanceObserver((list) => {
    const isMajor = list.getEntries().some(({ detail }) => detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR)
    if (isMajor) heapBytes = process.memoryUsage().heapUsed
  }).observe({ entryTypes: ['gc'] })

  setInterval(() => {
    const { rss, external, heapUsed } = process.memoryUsage()
    const sample = {
      seconds: Math.round(process.uptime()),
      residentMb: Math.round(rss / 1e6),
      heapMb: Math.round((heapBytes || heapUsed) / 1e5) / 10,
      buffersMb: Math.round(external / 1e6),
      descriptors: readdirSync('/dev/fd').length,
      timers: countTimers(),
    }
    appendFileSync('resources.jsonl', `${JSON.stringify(sample)}\n`)
  }, 5000).unref()
}
