import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { untilStopped } from '@ottla/app-kit/stop-signal'
import { NetworkError } from '@ottla/platform'
import { FolderInUseError, FolderUnusableError } from '@ottla/platform/folder-lock'
import { type PlatformOptions, startPlatform, type TestKafka, type TopicOptions } from '@ottla/testing'
import { InputError, UsageError } from '../errors/report.ts'
import { integerAtLeast } from '../flags/value-parsers.ts'
import { answerCall } from './control-calls.ts'

export interface TestBrokerOptions extends Omit<PlatformOptions, 'topics' | 'settings'> {
  readonly json?: boolean
  readonly stdin?: boolean
  readonly topic?: readonly string[]
  readonly user?: Readonly<Record<string, string>>
  readonly set?: Readonly<Record<string, string>>
}

const PARENT_CHECK_MS = 200

export async function runTestBroker({
  json,
  stdin,
  topic = [],
  set = {},
  user,
  ...rest
}: TestBrokerOptions): Promise<void> {
  const orphaned = parentEnd()
  await untilStopped(async (stop) => {
    const stopped = once(stop, 'abort')
    const kafka = await start({
      ...rest,
      ...(user && { users: user }),
      settings: set,
      topics: Object.fromEntries(topic.map(topicOf)),
    })
    try {
      process.stdout.write(`${json ? JSON.stringify(addressesOf(kafka, rest)) : kafka.bootstrapServers}\n`)
      await Promise.race([stopped, orphaned, ...(stdin ? [serveCalls(kafka)] : [])])
    } finally {
      if (stdin) process.stdin.destroy()
      await kafka.close()
    }
  })
}

async function start(options: PlatformOptions): Promise<TestKafka> {
  try {
    return await startPlatform(options)
  } catch (cause) {
    if (cause instanceof TypeError) throw new UsageError(cause.message, { cause })
    const isInput = [NetworkError, FolderInUseError, FolderUnusableError].some((type) => cause instanceof type)
    throw isInput ? new InputError((cause as Error).message, { cause }) : cause
  }
}

function topicOf(text: string): [string, TopicOptions] {
  const [name = '', ...rest] = text.split(':')
  return [name, rest.length === 0 ? {} : { partitions: integerAtLeast(`--topic ${name}`, 1)(rest.join(':')) }]
}

function addressesOf(kafka: TestKafka, { registry, connect, tls }: PlatformOptions) {
  return {
    bootstrapServers: kafka.bootstrapServers,
    brokers: kafka.brokers,
    clusterId: kafka.clusterId,
    pid: process.pid,
    ...(kafka.securityProtocol !== 'PLAINTEXT' && { securityProtocol: kafka.securityProtocol }),
    ...(tls && kafka.certificates()),
    ...(registry && { registryUrl: kafka.registry.url }),
    ...(connect && { connectUrl: kafka.connect.url }),
  }
}

async function serveCalls(kafka: TestKafka): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    if (line.trim() !== '') process.stdout.write(`${await answerCall(kafka, line)}\n`)
  }
}

/**
 * Resolves when the parent process has exited. On Unix an orphan is reparented; on Windows it keeps the old parent's
 * pid.
 */
function parentEnd(): Promise<void> {
  const parent = process.ppid
  const isGone = () => {
    if (process.platform !== 'win32') return process.ppid !== parent
    try {
      return !process.kill(parent, 0)
    } catch (error) {
      return (error as NodeJS.ErrnoException).code === 'ESRCH'
    }
  }
  return new Promise((resolve) => {
    const timer = setInterval(() => {
      if (!isGone()) return
      clearInterval(timer)
      resolve()
    }, PARENT_CHECK_MS).unref()
  })
}
