// Runs one client workload in its own process and prints the measurements as JSON: load.mjs CLIENT '{"work": ...}'.
// Third-party clients are resolved from the current directory.
import { randomBytes, randomInt, randomUUID } from 'node:crypto'
import { performance } from 'node:perf_hooks'

const [name, text] = process.argv.slice(2)
const { work, bootstrap, topic, recordBytes, perSend, seconds, records } = JSON.parse(text)
const { open } = await import(`./${name}.mjs`)
const client = await open({ bootstrap, topic, isBulk: perSend > 1 })

/** Concurrent `send` calls: enough to keep a connection busy, as in a loaded service. */
const OPEN_MAX = 16
/** The warm-up length, in CPU time because wall time is unreliable on a shared machine. */
const WARM_UP_CPU_SECONDS = 1

/** The number of different values. They are built in advance, so that building them is not measured. */
const VALUE_COUNT = 4_000
const EVENT_TYPES = ['view', 'click', 'add', 'buy']

/** Builds a JSON event of about `recordBytes` bytes with random ids. A large event has a list of items. */
function buildEvent() {
  const event = {
    id: randomUUID(),
    at: Date.now() - randomInt(60_000),
    user: randomInt(1e9),
    type: EVENT_TYPES[randomInt(EVENT_TYPES.length)],
  }
  const item = () => ({ sku: randomBytes(6).toString('hex'), count: randomInt(1, 9), price: randomInt(1e4) / 100 })
  const itemCount = Math.floor((recordBytes - JSON.stringify(event).length) / JSON.stringify(item()).length)
  return Buffer.from(
    JSON.stringify(itemCount > 0 ? { ...event, items: Array.from({ length: itemCount }, item) } : event),
  )
}

/** The arguments of consecutive `send` calls. */
const sends = Array.from({ length: work === 'consume' ? 0 : VALUE_COUNT / perSend }, () =>
  Array.from({ length: perSend }, () => ({ value: buildEvent() })),
)

/** Produces while `isGoingOn` returns true, and returns the number of records. */
async function produce(isGoingOn, openMax = OPEN_MAX) {
  let count = 0
  let turn = 0
  const sendInTurn = async () => {
    while (isGoingOn(count)) {
      await client.send(sends[turn++ % sends.length])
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
async function warmUp(openMax) {
  begin()
  // One send at a time mostly waits, so it needs the whole time for enough calls.
  return produce(
    () => elapsedSeconds() < seconds && (work === 'awaited' || cpuSeconds() < WARM_UP_CPU_SECONDS),
    openMax,
  )
}

async function send(openMax) {
  const warmUpCount = await warmUp(openMax)
  begin()
  return { warmUpCount, count: await produce(() => elapsedSeconds() < seconds, openMax) }
}

/** Writes the records that `consume` reads. */
async function fill() {
  begin()
  return { warmUpCount: 0, count: await produce((count) => count < records) }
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
  // The consumer can read the last record just before the time is up, and is then not called again.
  await new Promise((resolve, reject) => {
    const isEnough = (readCount) => {
      // Some clients return no records during the initial rebalance.
      if (readCount === 0 && writing === undefined) return false
      if (writing === undefined) {
        begin()
        sampling = setInterval(() => samples.push(process.memoryUsage.rss() / 2 ** 20), 100)
        writing = produce(() => elapsedSeconds() < seconds, 2).then(resolve, reject)
      }
      count += readCount
      return elapsedSeconds() >= seconds
    }
    client.consume(isEnough).catch(reject)
  })
  clearInterval(sampling)
  const third = Math.floor(samples.length / 3)
  const grownMb = average(samples.slice(-third)) - average(samples.slice(third, 2 * third))
  return { warmUpCount, count, grownMb }
}

function average(values) {
  return values.reduce((sum, one) => sum + one, 0) / values.length
}

const works = { produce: () => send(OPEN_MAX), awaited: () => send(1), fill, consume, both }
const result = await works[work]()
const measures = { seconds: elapsedSeconds(), cpuSeconds: cpuSeconds() }
const residentMb = process.resourceUsage().maxRSS / 1024
process.stdout.write(`${JSON.stringify({ ...result, ...measures, residentMb })}\n`)
await client.close()
process.exit(0)
