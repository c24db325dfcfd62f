/** Module hooks that load changed code in place of compiled files. Node runs them on a thread of their own. */
import { readFileSync } from 'node:fs'

const LIMIT_BYTES = 3 * 1024 ** 3
let modules

export function initialize(file) {
  modules = JSON.parse(readFileSync(file, 'utf8'))
  // A mutation may cause an infinite loop, which must neither exhaust the memory nor outlive the command. This process
  // leads its own group, which includes the servers that the tests have started.
  const parent = process.ppid
  setInterval(() => {
    if (process.ppid !== parent || process.memoryUsage.rss() > LIMIT_BYTES) process.kill(-process.pid, 'SIGKILL')
  }, 100)
}

export function load(url, context, next) {
  return url in modules ? { format: 'module', source: modules[url], shortCircuit: true } : next(url, context)
}
