import { deepStrictEqual, strictEqual } from 'node:assert'
import {
  BrokerProcess,
  ConnectProcess,
  FilePipe,
  kafkaConnect,
  ottla,
  ottlaConnect,
  QUICK_START_FLAGS,
} from '@ottla/rig'

export interface MixedGroupOptions {
  readonly kafkaVersion: string
  readonly protocol: string
  readonly exactlyOnce?: boolean
}

export const LIGHT_JVM = ['-Xmx512M', ...QUICK_START_FLAGS]
const LINES_PER_STEP = 100

/** Runs an Apache Kafka and an Ottla Connect worker in one group, with each as the leader in turn. */
export async function runMixedGroup(options: MixedGroupOptions, say: (line: string) => void): Promise<void> {
  const kafka = await kafkaConnect(options.kafkaVersion, LIGHT_JVM)
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const { bootstrap, folder } = broker
  const settings = {
    'connect.protocol': options.protocol,
    'exactly.once.source.support': options.exactlyOnce ? 'enabled' : 'disabled',
    'heartbeat.interval.ms': '500',
    'offset.flush.interval.ms': '500',
  }
  const place = { bootstrap, folder, groupId: 'mixed', settings }
  const ours = await ConnectProcess.prepare(ottlaConnect(), place)
  const theirs = await ConnectProcess.prepare(kafka, place)
  const pipes: FilePipe[] = []
  try {
    await ours.start()
    for (const [leader, follower] of [
      [ours, theirs],
      [theirs, ours],
    ] as const) {
      await follower.start()
      for (const asked of [leader, follower]) {
        const pipe = new FilePipe(folder, `lines-${pipes.length}`)
        pipes.push(pipe)
        await pipe.create(asked)
      }
      await passLines(pipes, [leader, follower])
      await manage(pipes, [leader, follower])
      say(
        `${leader.name} leads and ${follower.name} follows: tasks are shared, requests forwarded, and both give the same answers`,
      )
      await leader.end('SIGTERM')
      await passLines(pipes, [follower])
      say(`${follower.name} has taken all ${2 * pipes.length} tasks over at their offsets: no line is lost or repeated`)
    }
  } finally {
    await Promise.all([ours.end('SIGKILL'), theirs.end('SIGKILL')])
    await broker.dispose()
  }
}

async function passLines(
  pipes: readonly FilePipe[],
  workers: readonly [ConnectProcess, ...ConnectProcess[]],
): Promise<void> {
  for (const worker of workers) await worker.untilShared(2 * pipes.length, workers)
  for (const pipe of pipes) pipe.append(LINES_PER_STEP)
  await workers[0].until('the lines', () => pipes.every((pipe) => pipe.isThrough))
  for (const pipe of pipes) strictEqual(pipe.repeatsIn(pipe.received()), 0, `${pipe.topic} has repeated lines`)
}

async function manage(
  pipes: readonly FilePipe[],
  [leader, follower]: readonly [ConnectProcess, ConnectProcess],
): Promise<void> {
  const ask = (worker: ConnectProcess, request: string) => worker.until(request, () => worker.request(request))
  const paths = pipes.flatMap(({ topic }) => [`/connectors/${topic}-source`, `/connectors/${topic}-sink`])
  for (const path of paths) await ask(follower, `PUT ${path}/pause`)
  await leader.until('the pause', async () => (await leader.tasks()).every(({ state }) => state === 'PAUSED'))
  for (const path of paths) await ask(leader, `PUT ${path}/resume`)
  for (const path of paths) await ask(follower, `POST ${path}/tasks/0/restart`)
  await ask(follower, `PUT ${paths[0]}/stop`)
  await leader.untilShared(paths.length - 1, [leader, follower])
  await ask(follower, `PUT ${paths[0]}/resume`)
  await passLines(pipes, [leader, follower])
  for (const request of paths.flatMap((path) =>
    ['', '/tasks', '/offsets', '/topics'].map((part) => `GET ${path}${part}`),
  )) {
    await leader.until(`equal responses to ${request}`, async () => {
      deepStrictEqual(await leader.request(request), await follower.request(request))
      return true
    })
  }
}
