// Runs one client workload in its own process and prints the measurements as JSON: load.mjs CLIENT '{"work": ...}'.
// Third-party clients are resolved from the current directory.
import { performance } from 'node:perf_hooks'

const [name, text] = process.argv.slice(2)
const { work, bootstrap, topic, recordBytes, perSend, seconds, records } = JSON.parse(text)
const { open } = await import(`./${name}.mjs`)
const client = await open({ bootstrap, topic })

const value = Buffer.alloc(recordBytes, 'v')
/** Concurrent `send` calls: enough to keep a connection busy, as in a loaded service. */
const OPEN_MAX = 16
/** The warm-up length, in CPU time because wall time is unreliable on a shared machine. */
const WARM_UP_CPU_SECONDS = 1

/** Produces while `isGoingOn` returns true, and returns the number of records. */
async function produce(isGoingOn, openMax = OPEN_MAX) {
  const messages = Array.from({ length: perSend }, () => ({ value }))
  let count = 0
  const sendInTurn = async () => {
    while (isGoingOn()) {
      await client.send(messages)
      count += perSend
    }
  }
  await Promise.all(Array.from({ length: openMax }, sendInTurn))
  return count
}

let cpuBefore
let startedAt
const begin = () => {
  cpuBefore = process.cpuUsage()
  startedAt = performance.now()
}
const cpuSeconds = () => {
  const { user, system } = process.cpuUsage(cpuBefore)
  return (user + system) / 1e6
}
const elapsedSeconds = () => (performance.now() - startedAt) / 1_000

/** Runs an unmeasured pass to open connections and warm up the JIT. */
async function warmUp() {
  begin()
  return produce(() => cpuSeconds() < WARM_UP_CPU_SECONDS && elapsedSeconds() < 2 * seconds)
}

async function send(openMax) {
  const warmUpCount = await warmUp()
  begin()
  return { warmUpCount, count: await produce(() => elapsedSeconds() < seconds, openMax) }
}

/** Measures consumption after the first records, to exclude the initial rebalance. */
async function consume() {
  let warmUpCount = 0
  let count = 0
  await client.consume((readCount) => {
    count += readCount
    if (warmUpCount === 0 && count >= records / 5) {
      warmUpCount = count
      begin()
    }
    return count >= records
  })
  return { warmUpCount, count: count - warmUpCount }
}

/** Produces and consumes, and reports the memory growth over the last two thirds of the run. */
async function both() {
  const warmUpCount = await warmUp()
  const samples = []
  let sampling
  let writing
  let count = 0
  await client.consume((readCount) => {
    // Some clients return no records during the initial rebalance.
    if (readCount === 0 && writing === undefined) return false
    if (writing === undefined) {
      begin()
      sampling = setInterval(() => samples.push(process.memoryUsage.rss() / 2 ** 20), 100)
      writing = produce(() => elapsedSeconds() < seconds, 2)
    }
    count += readCount
    return elapsedSeconds() >= seconds
  })
  await writing
  clearInterval(sampling)
  const third = Math.floor(samples.length / 3)
  const grownMb = average(samples.slice(-third)) - average(samples.slice(third, 2 * third))
  return { warmUpCount, count, grownMb }
}

function average(values) {
  return values.reduce((sum, one) => sum + one, 0) / values.length
}

const works = { produce: () => send(OPEN_MAX), awaited: () => send(1), consume, both }
const result = await works[work]()
const measures = { seconds: elapsedSeconds(), cpuSeconds: cpuSeconds() }
const residentMb = process.resourceUsage().maxRSS / 1024
process.stdout.write(`${JSON.stringify({ ...result, ...measures, residentMb })}\n`)
await client.close()
process.exit(0)
