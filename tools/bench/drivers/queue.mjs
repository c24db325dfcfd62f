// A producer and a worker of a job queue: node queue.mjs ottla|bullmq HOST:PORT CONCURRENCY. BullMQ is loaded from the
// working directory. The parent sends the name of a step and its arguments, and gets the step's result.
import { createRequire } from 'node:module'
import { setTimeout as delay } from 'node:timers/promises'

const [kind, address, concurrencyText] = process.argv.slice(2)
const concurrency = Number(concurrencyText)
const BULK = 1000

async function openOttla(name) {
  const { connect, json, succeeded, topic } = await import('@ottla/client')
  const client = await connect({ bootstrapServers: address, defaults: 'safe-v2' })
  const jobs = topic(name, { value: json() })
  const dead = { name: `${name}-dead`, configs: { 'errors.deadletterqueue.group.enable': 'true' } }
  succeeded(await client.admin.topics.create([{ name }, dead]))
  // These are the settings of a queue in kafka.yaml.
  const changes = Object.entries({
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
    'share.delivery.delay.headers.enable': 'true',
    'share.priority.header.enable': 'true',
    'errors.deadletterqueue.topic.name': dead.name,
    'errors.deadletterqueue.copy.record.enable': 'true',
  }).map(([setting, value]) => ({ name: setting, value, operation: 'set' }))
  succeeded(await client.admin.configs.alter([{ resource: { type: 'group', name }, changes }]))
  const producer = client.producer({ lingerMs: 0 })
  return {
    add: (value) => producer.send(jobs, { value }),
    addAll: (values) =>
      producer.send(
        jobs,
        values.map((value) => ({ value })),
      ),
    work(handle) {
      const eachRecord = ({ value }) => handle(value)
      void client.shareConsumer({ groupId: name, topics: [jobs] }).run({ concurrency, eachRecord, onFailure: 'retry' })
    },
    close: () => client.close(),
  }
}

function openBullmq(name) {
  const { Queue, Worker } = createRequire(`${process.cwd()}/`)('bullmq')
  const [host, port] = address.split(':')
  const connection = { host, port: Number(port) }
  const queue = new Queue(name, { connection, defaultJobOptions: { attempts: 5, removeOnComplete: true } })
  let worker
  return {
    add: (data) => queue.add('job', data),
    addAll: (values) => queue.addBulk(values.map((data) => ({ name: 'job', data }))),
    work(handle) {
      worker = new Worker(name, ({ data }) => handle(data), { connection, concurrency })
    },
    close: () => Promise.all([worker.close(), queue.close()]),
  }
}

let queue
let queueCount = 0
let onJob

/** Resolves when each of `count` jobs has run. A repeated job ends the process. */
function expectJobs(count, onStart = () => {}) {
  const isDone = new Uint8Array(count)
  let left = count
  return new Promise((resolve) => {
    onJob = (job) => {
      if (isDone[job.id] !== 0) {
        console.error(`job ${job.id} has run twice`)
        process.exit(1)
      }
      isDone[job.id] = 1
      onStart(job)
      if (--left === 0) resolve()
    }
  })
}

const work = () => queue.work(async (job) => onJob(job))

const steps = {
  async open() {
    const name = `jobs-${process.pid}-${queueCount++}`
    queue = kind === 'ottla' ? await openOttla(name) : openBullmq(name)
  },
  async fill(count) {
    for (let first = 0; first < count; first += BULK)
      await queue.addAll(Array.from({ length: Math.min(BULK, count - first) }, (_, index) => ({ id: first + index })))
  },
  /** Returns the milliseconds from the start of the first job until all are acknowledged. */
  async drain(count) {
    let startMs
    const done = expectJobs(count, () => {
      startMs ??= performance.now()
    })
    work()
    await done
    await queue.close()
    return performance.now() - startMs
  },
  async startWorker() {
    const done = expectJobs(1)
    work()
    await Promise.all([queue.add({ id: 0 }), done])
  },
  /** Adds single jobs at a steady rate, and returns how long each waited for its start. */
  async flow(count, perSecond) {
    const waits = []
    const pending = [expectJobs(count, ({ atMs }) => waits.push(performance.now() - atMs))]
    const startMs = performance.now()
    for (let id = 0; id < count; id += 1) {
      const earlyMs = startMs + (id * 1000) / perSecond - performance.now()
      if (earlyMs > 0) await delay(earlyMs)
      pending.push(queue.add({ id, atMs: performance.now() }))
    }
    await Promise.all(pending)
    await queue.close()
    return waits
  },
}

process.on('message', async ([step, ...args]) => process.send({ result: await steps[step](...args) }))
process.on('disconnect', () => process.exit())
