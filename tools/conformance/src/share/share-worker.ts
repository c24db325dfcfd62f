import { join } from 'node:path'
import { findJava, kafkaJars, QUICK_START_FLAGS, workspaceFolder } from '@ottla/rig'
import { ClientError } from '../client-error.ts'
import { Driver, type DriverCommand } from '../driver-client.ts'
import { bringConfluentPython } from '../registry/clients.ts'

export interface Job {
  readonly partition: number
  readonly offset: number
  readonly value: string
  readonly deliveryCount: number
}

export type Verdict = 'accept' | 'release' | 'reject' | 'renew'

const driverFile = (name: string) => join(workspaceFolder(), 'tools/conformance/drivers', name)

export const OWN_CLIENT = 'ottla client'

/** The launch command of each share consumer, by name. */
export const shareClients: Readonly<Record<string, () => Promise<Omit<DriverCommand, 'name'>>>> = {
  [OWN_CLIENT]: async () => ({ file: process.execPath, args: [driverFile('share-ottla.mjs')] }),
  async 'confluent-kafka'() {
    const file = await bringConfluentPython((line) => process.stderr.write(`${line}\n`))
    return { file, args: [driverFile('share-confluent-kafka.py')] }
  },
  async 'java 4.4.0'() {
    const quickStart = ['-Xmx256M', ...QUICK_START_FLAGS]
    const classPath = join(await kafkaJars('4.4.0'), '*')
    // Disable log4j, which by default writes errors to standard output, among the driver's responses.
    const args = [...quickStart, '-Dlog4j2.level=OFF', '-cp', classPath, driverFile('ShareDriver.java')]
    return { file: (await findJava()).java, args }
  },
}

/** A share consumer driver process, which runs one consumer at a time. */
export class ShareWorker {
  readonly name: string
  /** The reasons for unsupported abilities, by ability name. */
  cannot: Readonly<Record<string, string>> = {}
  #driver: Driver | undefined

  constructor(name: string) {
    this.name = name
  }

  /** Starts the process if it is not running. */
  async start(): Promise<void> {
    if (this.#driver?.isAlive === true) return
    this.#driver = new Driver({ name: this.name, ...(await shareClients[this.name]!()) })
    this.cannot = (await this.#driver.hello).cannot
  }

  async open(topic: string, settings: Readonly<Record<string, string>>): Promise<void> {
    await this.start()
    await this.#ask('open', { topic, settings })
  }

  async poll(timeoutMs = 200): Promise<Job[]> {
    return (await this.#ask('poll', { timeout_ms: timeoutMs })) as Job[]
  }

  /**
   * Acknowledges the records and commits. Throws a `ClientError` with Kafka's error code if the broker rejects them.
   */
  async acknowledge(jobs: readonly Job[], verdictOf: (job: Job) => Verdict): Promise<void> {
    const verdicts = jobs.map((job) => ({ partition: job.partition, offset: job.offset, type: verdictOf(job) }))
    await this.#ask('acknowledge', { verdicts })
  }

  async close(): Promise<void> {
    await this.#ask('close', {})
  }

  kill(): void {
    this.#driver?.end()
  }

  async #ask(verb: string, args: Record<string, unknown>): Promise<unknown> {
    const { ok, error } = await this.#driver!.ask(verb, args)
    if (error !== undefined) throw new ClientError(error.code, `${this.name}: ${verb}: ${error.message}`)
    return ok
  }
}
