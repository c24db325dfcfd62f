import { createHash } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@ottla/client'
import { BrokerProcess, ConnectProcess, FilePipe, ottla, ottlaConnect, ToolError } from '@ottla/rig'

export interface ConnectKillOptions {
  readonly rounds: number
  readonly seed: number
  readonly isExactlyOnce: boolean
  readonly say: (line: string) => void
}

const WORKERS = 3
const PIPES = 3
const LINES_PER_TICK = 50
const TICK_MS = 20
const WORK_MS_MAX = 3_000
const FREEZE_EVERY = 3

/**
 * Kills and freezes Connect workers while lines flow through file sources and sinks, then checks every line in the
 * topics and output files.
 */
export async function killConnectWorkers(options: ConnectKillOptions): Promise<void> {
  const broker = await BrokerProcess.launch(ottla(), { settings: { 'group.initial.rebalance.delay.ms': '0' } })
  const { bootstrap, folder } = broker
  const settings = {
    'exactly.once.source.support': options.isExactlyOnce ? 'enabled' : 'disabled',
    'offset.flush.interval.ms': '1000',
    'session.timeout.ms': '6000',
  }
  const workers: ConnectProcess[] = []
  const pipes = Array.from({ length: PIPES }, (_, index) => new FilePipe(folder, `lines-${index}`))
  const load = setInterval(() => {
    for (const pipe of pipes) pipe.append(LINES_PER_TICK)
  }, TICK_MS)
  try {
    while (workers.length < WORKERS)
      workers.push(await ConnectProcess.prepare(ottlaConnect(), { bootstrap, folder, groupId: 'workers', settings }))
    await Promise.all(workers.map((worker) => worker.start()))
    for (const [index, pipe] of pipes.entries()) await pipe.create(workers[index % WORKERS]!)
    for (let round = 1; round <= options.rounds; round += 1) await harmOne(workers, round, options)
    clearInterval(load)
    await workers[0]!.untilShared(2 * PIPES, workers)
    for (const pipe of pipes) pipe.append(1)
    await workers[0]!.until('the last lines', () => pipes.every((pipe) => pipe.isThrough))
    for (const pipe of pipes) await checkPipe(pipe, bootstrap, options)
  } finally {
    clearInterval(load)
    await Promise.all(workers.map((worker) => worker.end('SIGKILL')))
    await broker.dispose()
  }
}

async function harmOne(
  workers: readonly ConnectProcess[],
  round: number,
  { seed, say }: ConnectKillOptions,
): Promise<void> {
  const chance = createHash('sha256').update(`${seed} ${round}`).digest()
  const victim = workers[chance.readUInt16BE(0) % workers.length]!
  const others = workers.filter((worker) => worker !== victim)
  const isFrozen = round % FREEZE_EVERY === 0
  await victim.untilShared(2 * PIPES, workers)
  await delay(chance.readUInt16BE(2) % WORK_MS_MAX)
  const sinceMs = performance.now()
  if (isFrozen) process.kill(victim.pid, 'SIGSTOP')
  else await victim.end('SIGKILL')
  await others[0]!.untilShared(2 * PIPES, others)
  say(
    `${victim.workerId} was ${isFrozen ? 'frozen' : 'killed'}; all tasks ran again after ${Math.round(performance.now() - sinceMs)} ms`,
  )
  if (isFrozen) process.kill(victim.pid, 'SIGCONT')
  else await victim.start()
  await others[0]!.untilShared(2 * PIPES, workers)
}

/** Checks every line in the pipe's topic and in its output file. */
export async function checkPipe(
  pipe: FilePipe,
  bootstrap: string,
  { isExactlyOnce, say }: Pick<ConnectKillOptions, 'isExactlyOnce' | 'say'>,
): Promise<void> {
  const { topic, lineCount } = pipe
  const client = await connect({ logger: false, bootstrapServers: bootstrap })
  const lines: string[] = []
  try {
    const reader = client.read({ topic, partition: 0, from: 0, until: 'end', isolation: 'read-committed' })
    for await (const { value } of reader) lines.push(Buffer.from(value ?? []).toString())
  } finally {
    await client.close()
  }
  const repeats = pipe.repeatsIn(lines)
  if (isExactlyOnce && repeats > 0) throw new ToolError(`${topic}: an exactly-once source repeated ${repeats} lines`)
  say(
    `${topic}: ${lineCount} lines, none lost; ${repeats} repeated in the topic, ${pipe.repeatsIn(pipe.received())} in the sink's file`,
  )
}
