/**
 * Replays recorded REST requests in order against three Ottla workers: a plain worker, and a leader and a follower with
 * exactly-once sources.
 */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { fileStreamSink, fileStreamSource, type RunningWorker, startWorker } from '@ottla/connect/worker'
import { BrokerProcess, connectSettings, ottla } from '@ottla/rig'
import { logConnectors } from './log-connectors.ts'
import { differenceOf, readLines, Tally } from './recording.ts'
import { essenceOf, intentOf, type RestAnswer, type RestLine } from './rest-answer.ts'

const RECORDED_FOLDER = '/srv/cn/run'
const GROUPS = [
  [28083, 'main'],
  [28085, 'eos'],
  [28086, 'eos'],
] as const
const READ_ATTEMPTS = 300
const PAUSE_MS = 100
/**
 * Requests that were recorded after the tasks had written all their records, so the replay waits before sending them.
 */
const AFTER_WORK = /\/(stop|topics\/reset)$/
const WORK_MS = 3_000

/** Replays a REST recording. `sessionKey` is the key that signed the recorded requests. */
export async function replayRest(file: string, sessionKey: string, tell: (line: string) => void): Promise<boolean> {
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const workers = new Map<number, RunningWorker>()
  const tally = new Tally(tell)
  try {
    writeFileSync(join(broker.folder, 'in.txt'), 'one\ntwo\nthree\n')
    for (const [port, groupId] of GROUPS) workers.set(port, await start(broker.bootstrap, groupId))
    const key = { type: 'session-key', key: sessionKey, algorithm: 'HmacSHA256', createdMs: Date.now() } as const
    await workers.get(28085)?.herder.leader.exclusive('', () => workers.get(28085)!.herder.leader.write([key]))
    const lines = readLines<RestLine>(file)
    for (const [index, recorded] of lines.entries()) {
      const line = JSON.parse(JSON.stringify(recorded).replaceAll(RECORDED_FOLDER, broker.folder)) as RestLine
      // Offsets do not advance after a stop, so the tasks must reach the recorded ones before it.
      const next = lines[index + 1]
      const stopped = /^PUT (.*)\/stop$/.exec(line.request)?.[1]
      if (stopped !== undefined && next?.request === `GET ${stopped}/offsets`)
        await replay(next, workers.get(next.port)!)
      const { difference, intent } = await replay(line, workers.get(line.port)!)
      if (intent === undefined) tally.add(`line ${index + 1} (${line.request})`, difference)
      else tally.excuse(`on purpose: ${intent}`)
    }
  } finally {
    await Promise.all([...workers.values()].map((worker) => worker.stop()))
    await broker.dispose()
  }
  return tally.close(file)
}

export function start(bootstrap: string, groupId: string): Promise<RunningWorker> {
  const settings = {
    listeners: 'http://127.0.0.1:0',
    'offset.flush.interval.ms': '200',
    'exactly.once.source.support': groupId === 'eos' ? 'enabled' : 'disabled',
  }
  const plugins = [fileStreamSource, fileStreamSink, ...logConnectors(() => undefined)]
  return startWorker({ properties: connectSettings({ bootstrap, groupId, settings }), plugins })
}

/** Replays a request. Reads are retried until the cluster reaches the recorded state. */
async function replay(
  line: RestLine,
  { url, herder }: RunningWorker,
): Promise<{ difference?: string | undefined; intent?: string }> {
  const isRead = line.request.startsWith('GET /connectors')
  if (!isRead && line.status < 300 && line.request.includes(' /connectors'))
    await delay(AFTER_WORK.test(line.request) ? WORK_MS : 4 * PAUSE_MS)
  const before = herder.connectorNames().map((name) => herder.info(name))
  for (let attempt = 1; ; attempt += 1) {
    const ours = await send(line, url)
    const difference = differenceOf(essenceOf(line.request, ours), essenceOf(line.request, line))
    // A new connector briefly has no status. Do not mistake that 404 for the intentional 404 of a deleted connector.
    const isEarly = isRead && ours.status === 404 && herder.connectorNames().includes(line.request.split('/')[2] ?? '')
    const intent = isEarly ? undefined : difference && intentOf(line, ours)
    if (intent !== undefined) {
      // Delete the connector that Ottla created, because Kafka rejected it and the later recorded requests assume that
      // it does not exist.
      if (ours.status === 201) await herder.deleteConnector((ours.response as { name: string }).name)
      for (const { name, config } of before)
        if (!herder.connectorNames().includes(name)) await herder.putConnector(name, config)
      return { intent }
    }
    if (difference === undefined || !isRead || attempt === READ_ATTEMPTS) return { difference }
    await delay(PAUSE_MS)
  }
}

export async function send(
  { request, requestHeaders = {}, body, bodyText }: RestLine,
  url: string,
): Promise<RestAnswer> {
  const [method = '', path] = request.split(' ')
  const headers = new Headers({ 'content-type': 'application/json' })
  for (const [name, value] of Object.entries(requestHeaders)) {
    if (value) headers.set(name, value)
    else headers.delete(name)
  }
  const answer = await fetch(`${url}${path}`, {
    method,
    headers,
    body: method === 'GET' ? null : (bodyText ?? JSON.stringify(body ?? undefined)) || null,
  })
  const text = await answer.text()
  return {
    status: answer.status,
    response: answer.headers.get('content-type')?.includes('json') && text ? JSON.parse(text) : text || null,
  }
}
