import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Logger, LogLevel } from '@ottla/platform'
import { type BrokerFacts, type FromBroker, LINKED, type Question } from 'ottla-broker/node-link'

/** One of the processes of a node. */
export interface Member {
  readonly id: number
  /** Stops after the others, which need it for a clean stop. */
  readonly isController: boolean
  /** Behind `broker start`. */
  readonly args: readonly string[]
  /** For Node itself. */
  readonly nodeFlags?: readonly string[]
}

export interface RunningMember {
  readonly pid: number
  /** Rejects with what the process has said last, where it ends before it is ready. */
  readonly ready: Promise<BrokerFacts>
  readonly ended: Promise<Ending>
  stop(): void
  metrics(asked?: Question): Promise<string>
}

export interface Ending {
  /** Exit code or signal. */
  readonly how: number | string
  /** The last that it said beside its log. */
  readonly words: string
}

export class BrokerEndedError extends Error {}

const METRICS_TIMEOUT_MS = 5_000

/** Starts a broker as a process whose log lines go into that of the node. */
export function launchBroker(program: string, member: Member, logger: Logger): RunningMember {
  const child = spawn(process.execPath, [...(member.nodeFlags ?? []), program, 'broker', 'start', ...member.args], {
    // A Ctrl-C is for the node, which stops the brokers in order.
    detached: true,
    env: { ...process.env, [LINKED]: '1' },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  })
  // The broker decides what it logs, and its levels change while it runs.
  const log = (logger.withLevel?.('trace') ?? logger).child({ brokerId: member.id })
  const words: string[] = []
  createInterface({ input: child.stderr! }).on('line', (line) => {
    if (relog(log, line)) return
    words.push(line)
    if (words.length > WORDS_MAX) words.shift()
  })
  const ended = endOf(child, words)
  return {
    pid: child.pid ?? -1,
    ready: readyOf(child, ended),
    ended,
    stop: () => child.kill('SIGTERM'),
    metrics: (asked = {}) => metricsOf(child, asked),
  }
}

const WORDS_MAX = 20

/** Whether it was a line of the log; it gets the time of the node, which is the same to a millisecond or so. */
function relog(logger: Logger, line: string): boolean {
  if (!line.startsWith('{"level":')) return false
  try {
    const { level, time: _time, msg, ...fields } = JSON.parse(line) as { level: LogLevel; time: string; msg: string }
    logger[level](fields, msg)
    return true
  } catch {
    return false
  }
}

function endOf(child: ChildProcess, words: readonly string[]): Promise<Ending> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve({ how: 'error', words: error.message }))
    // Not `exit`: what it has said may still be on its way.
    child.once('close', (code, signal) => resolve({ how: code ?? signal ?? 'unknown', words: words.join('\n') }))
  })
}

async function readyOf(child: ChildProcess, ended: Promise<Ending>): Promise<BrokerFacts> {
  const ready = new Promise<BrokerFacts>((resolve) => {
    child.on('message', (message: FromBroker) => {
      if (message.kind === 'ready') resolve(message)
    })
  })
  const failure = ended.then(({ how, words }) => {
    throw new BrokerEndedError(words === '' ? `it ended with ${how}` : words.replace(/^ottla: /, ''))
  })
  return Promise.race([ready, failure])
}

let questionCount = 0

/** Nothing from a process that has ended, or does not answer in time. */
function metricsOf(child: ChildProcess, asked: Question): Promise<string> {
  const question = ++questionCount
  return new Promise((resolve) => {
    const end = (text: string) => {
      clearTimeout(timer)
      child.off('message', onMessage)
      resolve(text)
    }
    const onMessage = (message: FromBroker) => {
      if (message.kind === 'metrics' && message.question === question) end(message.text)
    }
    const timer = setTimeout(() => end(''), METRICS_TIMEOUT_MS)
    child.on('message', onMessage)
    if (!child.connected) end('')
    else child.send({ kind: 'metrics', question, ...asked }, (error) => error && end(''))
  })
}
