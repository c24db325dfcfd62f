import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Logger, LogLevel } from '@ottla/platform'
import { type BrokerFacts, type FromBroker, LINKED, type Question } from 'ottla-broker/node-link'

/** One of the broker processes that a node's supervisor runs. */
export interface Member {
  readonly id: number
  /** Controllers stop last, because the other brokers need them for a controlled shutdown. */
  readonly isController: boolean
  /** The arguments after `broker start`. */
  readonly args: readonly string[]
  /** Flags for the Node.js process. */
  readonly nodeFlags?: readonly string[]
}

export interface RunningMember {
  readonly pid: number
  /** Resolves when the broker is ready. Rejects with its last output if it exits before that. */
  readonly ready: Promise<BrokerFacts>
  readonly ended: Promise<Ending>
  stop(): void
  metrics(asked?: Question): Promise<string>
}

export interface Ending {
  /** The process's exit code, or the signal that ended it. */
  readonly how: number | string
  /** The last lines on standard error that were not log entries. */
  readonly words: string
}

export class BrokerEndedError extends Error {}

const METRICS_TIMEOUT_MS = 5_000

/** Spawns a broker process and forwards its log lines to the node's logger. */
export function launchBroker(program: string, member: Member, logger: Logger): RunningMember {
  const child = spawn(process.execPath, [...(member.nodeFlags ?? []), program, 'broker', 'start', ...member.args], {
    // Detached, so that Ctrl-C reaches only the supervisor, which stops the brokers in order.
    detached: true,
    env: { ...process.env, [LINKED]: '1' },
    stdio: ['ignore', 'ignore', 'pipe', 'ipc'],
  })
  // Log the broker process's lines at every level. The broker already filters its own log, and its log levels can
  // change at runtime.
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

/**
 * Forwards a JSON log line to `logger`, with the supervisor's timestamp. Returns `false` if the line is not a log
 * entry.
 */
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
    // Waits for `close` rather than `exit`, since the last output may not have been read yet.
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

/**
 * Requests metrics or health from a broker process. Resolves to an empty string if it has exited or does not respond in
 * time.
 */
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
