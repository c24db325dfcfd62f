import { setTimeout as delay } from 'node:timers/promises'
import { freePort } from '@ottla/rig'
import {
  addPartitions,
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
import { cellsOf, type Job, type JobEvent, withoutClusterEvents } from '../job.ts'
import { describeDifference, type Row, Violation } from '../observer.ts'
import { Feed } from '../site/feed.ts'
import { Rates } from '../site/rates.ts'
import { startBroker } from '../site/servers.ts'
import type { Site } from '../site/site.ts'
import { probe } from '../site/supervised.ts'
import { createTopicReader } from '../site/topic-reader.ts'

const TOPOLOGY = 'dist/topology.js'
const WINDOW_MS = 2000
const REGIONS = ['north', 'south', 'west']
const CURRENCIES = ['EUR', 'GBP', 'CHF', 'EUR']
/** How long a lookup may be refused while its partition moves, also after a crash. */
const RETRY_MS = 15_000
/** Queries see uncommitted writes, which a crash takes back for a while. The reader leaves out such young windows. */
const SETTLED_MS = 10_000

interface Version {
  readonly urls: string[]
  readonly readTotals: () => Promise<Row[]>
  readonly readReminders: () => Promise<Row[]>
}

async function startVersion(site: Site, version: string): Promise<Version> {
  const urls: string[] = []
  for (const name of ['a', 'b']) {
    const url = `http://127.0.0.1:${await freePort()}`
    const command = `env VERSION=${version} PORT=${new URL(url).port} node dist/main.js`
    await site.serve(`${version}-${name}`, command, `${url}/ready`)
    urls.push(url)
  }
  const read = (name: string) =>
    createTopicReader(`${name}-${version}`, { 'bootstrap.servers': site.env.OTTLA_BOOTSTRAP_SERVER! })
  return { urls, readTotals: read('totals'), readReminders: read('reminders') }
}

/** Asks the instances in turn, as a client behind a load balancer does. */
async function lookUpTotals({ urls }: Version): Promise<Row[]> {
  const errors: string[] = []
  for (let attempt = 0, endMs = Date.now() + RETRY_MS; ; attempt++) {
    const [isLast, settledMs] = [Date.now() > endMs, Date.now() - SETTLED_MS]
    const { isOk, text } = await probe(`${urls[attempt % urls.length]}/stores/totals/entries?limit=10000`)
    const page: { entries: { key: string; window: { startMs: number }; value: number }[]; isCatchingUp?: true } =
      isOk && JSON.parse(text)
    if (isOk && !page.isCatchingUp) {
      const settled = page.entries.filter(({ window }) => window.startMs < settledMs)
      return settled.map(({ key, window, value }) => [
        `${key} ${new Date(window.startMs).toISOString()}`,
        String(value),
      ])
    }
    errors[attempt % urls.length] = isOk ? 'it is catching up' : text
    if (isLast) throw new Error(errors.join('; '))
    await delay(250)
  }
}

async function start(site: Site, { grace = '1s', timeout = '5s', hasBackfill = false } = {}) {
  const bootstrapServers = await startBroker(site)
  const rates = new Rates(await freePort())
  await rates.start()
  site.add('rates', rates)
  site.defer(() => rates.stop())
  site.env.RATES_URL = `http://127.0.0.1:${rates.port}`
  await site.run('node --test dist/topology-test.js && ottla apply kafka.yaml --yes')
  // Hours pass in seconds here.
  site.edit(TOPOLOGY, "'1h', '5m'", `${WINDOW_MS}, '${grace}'`)
  site.edit(TOPOLOGY, "'30m'", "'3s'")
  site.edit(TOPOLOGY, "timeout: '5s'", `timeout: '${timeout}'`)
  site.edit('dist/main.js', "'30s'", "'10s'")

  const orders = await Feed.open(site, 'orders', { bootstrapServers })
  const payments = await Feed.open(site, 'payments', { bootstrapServers })
  const customers = REGIONS.map((region, index) => ({ key: `c-${index}`, value: JSON.stringify({ region }) }))
  await orders.client.produce('customers', customers)
  let count = 0
  /** Every fourth order stays unpaid, and every third payment is sent twice. */
  const sell = ({ currency = '', timeMs = Date.now(), rate = 0, more = {} } = {}) => {
    const [number, isSpecial] = [++count, currency !== '']
    const [key, customer] = [`o-${number}`, `c-${number % REGIONS.length}`]
    const [order, isPaid] = [JSON.stringify({ customer }), isSpecial || number % 4 > 0]
    orders.send(key, order, isPaid ? undefined : [key, order], timeMs)
    if (!isPaid) return
    const payment = { id: `p-${number}`, customer, currency: currency || CURRENCIES[number % 4]!, cents: number * 137 }
    const window = `${REGIONS[number % REGIONS.length]} ${new Date(timeMs - (timeMs % WINDOW_MS)).toISOString()}`
    const row: Row = [window, `${payment.currency} ${payment.cents * (rate || rates.known.get(payment.currency)!)}`]
    payments.send(key, JSON.stringify({ ...payment, ...more }), row, timeMs)
    if (number % 3 === 0) payments.send(key, JSON.stringify(payment), undefined, timeMs)
  }
  if (hasBackfill) for (let index = 0; index < 40; index++) sell({ timeMs: Date.now() - MONTH_MS + 500 * index })

  const current = { version: await startVersion(site, 'v1'), ignoredCurrency: '' }
  const sumPayments = (): Row[] => {
    const sums = new Map<string, number>()
    for (const [window, text] of payments.expected()) {
      const [currency, cents] = text.split(' ')
      if (currency !== current.ignoredCurrency) sums.set(window, (sums.get(window) ?? 0) + Number(cents))
    }
    return [...sums].map(([window, sum]) => [window, String(sum)])
  }
  const reader = (name: string, needs: string[], read: (version: Version) => Promise<Row[]>) => ({
    name,
    needs,
    intervalMs: 2000,
    read: async () => (await Promise.all([read(current.version), current.version.readReminders()])).flat(),
  })
  return {
    rates,
    payments,
    current,
    sell,
    write: async () => {
      for (let index = 0; index < 3; index++) sell()
    },
    expected: async () => [...sumPayments(), ...orders.expected()],
    readers: [
      reader('the output', ['broker'], ({ readTotals }) => readTotals()),
      reader('the lookup', ['broker'], lookUpTotals),
    ],
    async status() {
      const failed = (await Promise.all(current.version.urls.map((url) => probe(`${url}/health`)))).filter(
        ({ isOk }) => !isOk,
      )
      return { isClean: failed.length === 0, text: failed.map(({ text }) => text).join('') }
    },
  }
}

type ProcessorEvent = JobEvent<Awaited<ReturnType<typeof start>>>

const deploy: ProcessorEvent = (scene) => restartInTurn(scene, 'v1-a', 'v1-b')

/** The killed instance stays away until the other one has answered from its standbys. */
const killAndTakeOver: ProcessorEvent = async (scene) => {
  const { site, job, observer } = scene
  observer.allowAnyStatus()
  const part = site.part('v1-a')
  await part.kill?.()
  const killedMs = performance.now()
  const error = await lookUpTotals(job.current.version).then(() => undefined, String)
  const elapsedMs = Math.round(performance.now() - killedMs)
  if (error !== undefined || elapsedMs > RETRY_MS)
    throw new Violation(`no standby has answered for ${elapsedMs} ms after a kill: ${error ?? 'that is too late'}`)
  await observer.expectResult()
  await part.start()
  await part.ready?.()
  await observer.expectHealthy()
  await killEach(scene)
}

function breakRates(fault: Rates['fault'], cause: RegExp, durationMs?: number): ProcessorEvent {
  return (scene) => {
    const set = (value: Rates['fault']) => () => Object.assign(scene.job.rates, { fault: value })
    return interrupt(scene, cause, [set(fault), set(undefined)], durationMs)
  }
}

function addField(schema: string): ProcessorEvent {
  return async (scene) => {
    scene.site.edit('dist/schema.js', 'cents: z.int()', `cents: z.int(), channel: ${schema}`)
    await deploy(scene)
    scene.job.sell({ currency: 'EUR', more: { channel: 'phone' } })
  }
}

/** Follows the manual: the changed version catches up beside the old one, and then takes its readers. */
function replaceVersion(before: string, after: string, ignoredCurrency = ''): ProcessorEvent {
  return async ({ site, job, observer }) => {
    site.edit(TOPOLOGY, before, after)
    const yaml = site.read('kafka.yaml')
    site.write(
      'kafka.yaml',
      yaml +
        yaml
          .match(/^.*-v1:.*\n/gm)!
          .join('')
          .replaceAll('-v1', '-v2'),
    )
    await site.run('ottla apply kafka.yaml --yes')
    const version = await startVersion(site, 'v2')
    // The two versions close a window at slightly different moments, so the readers move while there is none to close.
    await observer.withoutWrites(async () => {
      await observer.watch(25_000)
      await observer.eventually(async () => {
        const difference = describeDifference(await job.current.version.readReminders(), await version.readReminders())
        return difference && `the new version's reminders differ from the old one's: ${difference}`
      })
      Object.assign(job.current, { version, ignoredCurrency })
      await observer.watch(5000)
    })
    for (const name of ['v1-a', 'v1-b']) await site.part(name).stop()
    await site.run('ottla streams reset pay-v1 --to none --yes')
  }
}

/** The service does not know one payment's currency, and the schema rejects another. The first counts after its replay. */
const sendBadPayments: ProcessorEvent = async (scene) => {
  const { site, job } = scene
  scene.observer.allowAnyStatus()
  job.sell({ currency: 'NOK', rate: 5 })
  job.payments.send('malformed', '{"id": 7}')
  await expectDeadLetters(scene, 'dead-v1', 2)
  job.rates.known.set('NOK', 5)
  await site.run('ottla dead-letters replay dead-v1 --yes')
}

const sendLatePayment: ProcessorEvent = async (scene) => {
  const payment = JSON.stringify({ id: 'late', customer: 'c-0', currency: 'EUR', cents: 1 })
  scene.job.payments.send('late', payment, undefined, Date.now() - MONTH_MS)
  await expectDeadLetters(scene, 'dead-v1', 1)
}

const cell = cellsOf(start)
const NO_COLUMNS = 'Its input is JSON, which has no columns.'

export const processor: Job = {
  name: 'processor',
  size: { files: ['src/main.ts', 'src/topology.ts'], unit: 'lines', limit: 50 },
  year: {
    'set-up': cell((scene) => expectDeadLetters(scene, 'dead-v1', 0)),
    restart: cell(restartAll),
    'broker-away': cell(takeAway('broker', /broker/)),
    'registry-away': 'It uses no registry.',
    'source-away': 'Its sources are topics, which broker-away covers.',
    'target-away': cell(takeAway('rates', /ECONNREFUSED/)),
    'store-away': 'It uses no object store.',
    'long-outage': cell(takeAway('broker', /broker/, LONG_OUTAGE_MS)),
    'service-hangs': cell(breakRates('hang', /timeout/, 70_000)),
    'service-throttles': cell(breakRates(429, /429/)),
    'unknown-error': cell(breakRates(500, /500/)),
    kill: cell(killAndTakeOver),
    'rolling-deploy': cell(deploy),
    'deploy-in-long-call': cell(
      async (scene) => {
        scene.job.rates.delayMs = 25_000
        await deploy(scene)
        scene.job.rates.delayMs = 0
      },
      { timeout: '40s' },
    ),
    'wrong-password': cell((scene) =>
      rejectPassword(scene, '', async (wrong) => Object.assign(scene.job.rates, { fault: wrong ? 401 : undefined })),
    ),
    'new-secret': 'It has no secret of its own.',
    'new-field': cell(addField('z.string().optional()')),
    'new-field-default': cell(addField("z.string().default('web')")),
    'required-column': NO_COLUMNS,
    'wider-column': NO_COLUMNS,
    'replaced-column': NO_COLUMNS,
    'changed-filter': cell(replaceVersion('.call(', ".filter(({ currency }) => currency !== 'CHF').call(", 'CHF')),
    'new-aggregate': cell(
      replaceVersion('return builder', "paid.groupByKey().count({ store: 'counts' }); return builder"),
    ),
    'new-join': cell(
      replaceVersion('.call(', ".leftJoin(builder.globalTable('reminders-v1'), (order) => order, (one) => one).call("),
    ),
    'more-partitions': cell(addPartitions('payments')),
    'quiet-input': cell(({ observer }) => observer.withoutWrites(() => observer.watch(30_000))),
    'bad-record': cell(sendBadPayments, { grace: '60s' }),
    backfill: cell(sendLatePayment, { hasBackfill: true }),
    ...withoutClusterEvents,
  },
}
