/** Module hooks that load changed code in place of compiled files. Node runs them on a thread of their own. */
const LIMIT_BYTES = 2 * 1024 ** 3
let modules

export function initialize(run) {
  modules = run.modules
  // A mutation may cause an infinite loop that vitest cannot interrupt.
  const endMs = performance.now() + run.limitMs
  setInterval(() => {
    if (performance.now() > endMs || process.memoryUsage.rss() > LIMIT_BYTES) process.kill(process.pid, 'SIGKILL')
  }, 100)
}

export function resolve(specifier, context, next) {
  return next(context.parentURL in modules ? specifier.replace(/\.ts$/, '.js') : specifier, context)
}

export function load(url, context, next) {
  return url in modules ? { format: 'module', source: modules[url], shortCircuit: true } : next(url, context)
}
