import { freePort } from '@ottla/rig'
import {
  addPartitions,
  endBackfill,
  expectDeadLetters,
  interrupt,
  killEach,
  LONG_OUTAGE_MS,
  MONTH_MS,
  rejectPassword,
  restartAll,
  restartInTurn,
  takeAway,
} from '../events.ts'
import { cellsOf, type Job, type JobEvent, withoutClusterEvents, withoutQuery } from '../job.ts'
import { type Row, Violation } from '../observer.ts'
import { Feed } from '../site/feed.ts'
import { ReportsApi } from '../site/reports-api.ts'
import { startBroker } from '../site/servers.ts'
import type { Site } from '../site/site.ts'
import { probe } from '../site/supervised.ts'

const WORKERS = ['worker-a', 'worker-b']
/** The reports of src/send.ts, which runs before the first worker. */
const FIRST_REPORTS: readonly Row[] = [
  ['usual', '2026-01'],
  ['urgent', '2026-02'],
  ['later', '2026-03'],
]

async function start(site: Site, { ageMs = 0 } = {}) {
  const bootstrapServers = await startBroker(site)
  const api = new ReportsApi(await freePort())
  await api.start()
  site.add('api', api)
  site.defer(() => api.stop())
  Object.assign(site.env, { API_URL: `http://127.0.0.1:${api.port}`, API_TOKEN: api.token })
  await site.run('ottla apply kafka.yaml --yes')
  const feed = await Feed.open(site, 'reports', { bootstrapServers })
  feed.ageMs = ageMs
  const dueTimes = new Map<string, number>()
  let count = 0
  const order = ({ month = '2026-04', delayMs = 0, durationMs = 20, isDone = true, channel = '' } = {}) => {
    const id = `r-${++count}`
    const row: Row = [id, `${month} ${channel}`.trim()]
    dueTimes.set(id, Date.now() + delayMs)
    api.durations.set(id, durationMs)
    const options = { ...(delayMs > 0 && { delayMs }), priority: ([0, 5, -1] as const)[count % 3] }
    feed.send(
      id,
      JSON.stringify({ id, month, ...(channel && { channel }) }),
      isDone ? row : undefined,
      undefined,
      options,
    )
    return row
  }
  // A single new record would keep the segment of a backfill.
  if (ageMs === 0) await site.run('node dist/send.js')
  /** The reports that did not come from the feed, or were replayed. */
  const others = ageMs === 0 ? [...FIRST_REPORTS] : [order({ isDone: false })]
  const urls: string[] = []
  for (const name of WORKERS) {
    const port = await freePort()
    await site.serve(name, `env PORT=${port} node dist/main.js`, `http://127.0.0.1:${port}/ready`)
    urls.push(`http://127.0.0.1:${port}`)
  }
  const read = async () =>
    [...api.written.values()].map(({ id, month, channel = 'web', atMs }): Row => {
      const notes = [channel === 'web' ? [] : channel, atMs < (dueTimes.get(id) ?? 0) ? 'too early' : []]
      return [id, [month, ...notes.flat()].join(' ')]
    })
  return {
    api,
    feed,
    urls,
    order,
    others,
    write: async () => void [order(), order({ delayMs: 3000 }), order({ durationMs: 1000 })],
    expected: async () => [...feed.expected(), ...others],
    readers: [{ name: 'the API', needs: [], intervalMs: 1000, read }],
    async status() {
      const failed = (await Promise.all(urls.map((url) => probe(`${url}/health`)))).filter(({ isOk }) => !isOk)
      return { isClean: failed.length === 0, text: failed.map(({ text }) => text).join('') }
    },
  }
}

type QueueEvent = JobEvent<Awaited<ReturnType<typeof start>>>

/** Returns the values of a metric in all workers. */
async function readMetric(urls: readonly string[], name: string): Promise<number[]> {
  const pages = await Promise.all(urls.map((url) => probe(`${url}/metrics`)))
  return pages.map(({ text }) => Number(new RegExp(`^\\w+${name}\\S* (\\S+)$`, 'm').exec(text)?.[1]))
}

const deploy: QueueEvent = (scene) => restartInTurn(scene, ...WORKERS)

/** Each worker must also report how long the oldest job has waited. */
function breakApi(fault: ReportsApi['fault'], cause: RegExp, durationMs?: number): QueueEvent {
  return (scene) => {
    const { api, urls } = scene.job
    const repair = async () => {
      const ages = await readMetric(urls, 'oldest_due_age_ms')
      if (!ages.every((ageMs) => ageMs > 15_000)) throw new Violation(`the oldest job has the ages ${ages}`)
      api.fault = undefined
      // A service that has hung is restarted.
      if (fault === 'hang') await api.stop().then(() => api.start())
    }
    return interrupt(scene, cause, [() => Object.assign(api, { fault }), repair], durationMs)
  }
}

/** One report takes 70 seconds, which is longer than two locks, and both workers are replaced meanwhile. */
const deployInLongCall: QueueEvent = async (scene) => {
  const { job, observer } = scene
  const [id] = job.order({ durationMs: 70_000 })
  await observer.eventually(async () => (job.api.starts.has(id) ? undefined : 'the long job has not started'))
  await deploy(scene)
  await observer.expectResult()
  const repeated = [...job.api.starts].filter(([, count]) => count > 1).map(([name]) => name)
  if (repeated.length > 0) throw new Violation(`the deploy has started these jobs again: ${repeated}`)
}

function addField(schema: string): QueueEvent {
  return async (scene) => {
    scene.site.edit('dist/schema.js', 'month: z.string()', `month: z.string(), channel: ${schema}`)
    await deploy(scene)
    scene.job.order({ channel: 'phone' })
  }
}

/** The API rejects one job, and the schema another. The first runs after a fix and a replay. */
const sendBadJobs: QueueEvent = async (scene) => {
  const { site, job, observer } = scene
  observer.allowAnyStatus()
  job.api.closedMonths.add('1999-12')
  const row = job.order({ month: '1999-12', delayMs: 1000, isDone: false })
  job.feed.send('malformed', '{"id": 7}')
  await expectDeadLetters(scene, 'reports-dead', 2)
  const counts = await readMetric(job.urls, 'dead_letter_total')
  if (counts[0]! + counts[1]! !== 2) throw new Violation(`the metrics count ${counts} dead letters`)
  job.api.closedMonths.clear()
  await site.run('ottla dead-letters replay --queue reports --yes')
  job.others.push(row)
}

const waitQuietly: QueueEvent = ({ job, observer }) =>
  observer.withoutWrites(async () => {
    const [id] = job.order({ delayMs: 20_000 })
    await observer.eventually(async () => (job.api.written.has(id) ? undefined : 'a delayed job has not run'), 50_000)
  })

const cell = cellsOf(start)
const NO_COLUMNS = 'Its input is JSON, which has no columns.'

export const queue: Job = {
  name: 'queue',
  size: { files: ['src/main.ts', 'src/schema.ts'], unit: 'lines', limit: 25 },
  year: {
    'set-up': cell((scene) => expectDeadLetters(scene, 'reports-dead', 0)),
    restart: cell(restartAll),
    'broker-away': cell(takeAway('broker', /broker/)),
    'registry-away': 'It uses no registry.',
    'source-away': 'Its source is a topic, which broker-away covers.',
    'target-away': cell(takeAway('api', /ECONNREFUSED/)),
    'store-away': 'It uses no object store.',
    'long-outage': cell(breakApi(500, /500/, LONG_OUTAGE_MS)),
    'service-hangs': cell(breakApi('hang', /busy/, 70_000)),
    'service-throttles': cell(breakApi(429, /429/)),
    'unknown-error': cell(breakApi(500, /500/)),
    kill: cell(killEach),
    'rolling-deploy': cell(deploy),
    'deploy-in-long-call': cell(deployInLongCall),
    'wrong-password': cell((scene) =>
      rejectPassword(scene, scene.job.api.token, async (token) => Object.assign(scene.job.api, { token })),
    ),
    'new-secret': cell((scene) => {
      scene.job.api.token = 'second-secret'
      scene.site.env.API_TOKEN = 'second-secret'
      return deploy(scene)
    }),
    'new-field': cell(addField('z.string().optional()')),
    'new-field-default': cell(addField("z.string().default('web')")),
    'required-column': NO_COLUMNS,
    'wider-column': NO_COLUMNS,
    'replaced-column': NO_COLUMNS,
    'more-partitions': cell(addPartitions('reports')),
    'quiet-input': cell(waitQuietly),
    'bad-record': cell(sendBadJobs),
    backfill: cell(endBackfill, { ageMs: MONTH_MS }),
    ...withoutQuery,
    ...withoutClusterEvents,
  },
}
