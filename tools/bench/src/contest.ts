import { spawn } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { freemem } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { type Client, connect, succeeded } from '@ottla/client'
import { letGo } from '@ottla/platform'
import { BrokerProcess, type BrokerTarget, cpuSecondsOf, memoryOf } from '@ottla/rig'
import { brokersOf, type CommonOptions, parentFolderOf, programsOf, settingsOf } from './options.ts'
import { launchSecured } from './secured-launch.ts'

/** A benchmarked broker, with a client for unmeasured setup. */
export interface Contestant {
  readonly name: string
  readonly target: BrokerTarget
  /** The broker's PLAINTEXT listener, which differs from `target` if that uses TLS. */
  readonly plainTarget?: BrokerTarget
  /** The directory of a started broker. Its log directory is `data` in there. */
  readonly folder?: string | undefined
  /** The broker's process ID. Undefined for an external broker, whose CPU and memory use are unknown. */
  readonly pid: number | undefined
  readonly client: Client
}

/** Starts each broker in its own directory, runs `contest`, and stops the brokers. */
export async function withContestants(
  options: CommonOptions,
  contest: (contestants: readonly Contestant[]) => Promise<void>,
  settings: Readonly<Record<string, string>> = settingsOf(options),
): Promise<void> {
  const contestants: Contestant[] = []
  const processes: BrokerProcess[] = []
  const launch = { settings, ...parentFolderOf(options) }
  try {
    for (const broker of await brokersOf(options)) {
      const secured = options.tls ? await launchSecured(programsOf([broker])[0]!, launch) : undefined
      const plain = secured?.broker ?? ('bootstrap' in broker ? broker : await BrokerProcess.launch(broker, launch))
      if (plain instanceof BrokerProcess) processes.push(plain)
      const pid = plain instanceof BrokerProcess ? plain.pid : undefined
      const client = await connect({ bootstrapServers: plain.bootstrap, clientId: 'bench' })
      const folder = plain instanceof BrokerProcess ? plain.folder : undefined
      contestants.push({ name: plain.name, target: secured?.tls ?? plain, plainTarget: plain, folder, pid, client })
    }
    await contest(contestants)
  } finally {
    for (const { client } of contestants) await client.close()
    for (const each of processes) await each.dispose()
  }
}

export async function makeTopic({ client }: Contestant, partitions: number): Promise<string> {
  const name = `bench-${randomUUID()}`
  succeeded(await client.admin.topics.create([{ name, partitions, configs: { 'file.delete.delay.ms': '0' } }]))
  // Wait for the partitions' leaders, because the load generator does not retry.
  await Promise.all(
    Array.from({ length: partitions }, (_, partition) => client.admin.partitions.bounds({ topic: name, partition })),
  )
  return name
}

export interface Use {
  readonly cpuSeconds: number | undefined
  readonly residentMb: number | undefined
}

/** Runs `work` and measures the broker's resource use. */
export async function measured<T>({ pid }: Contestant, work: () => Promise<T>): Promise<{ result: T; use: Use }> {
  if (pid === undefined) return { result: await work(), use: { cpuSeconds: undefined, residentMb: undefined } }
  const before = await cpuSecondsOf(pid)
  const result = await work()
  const cpuSeconds = (await cpuSecondsOf(pid)) - before
  return { result, use: { cpuSeconds, residentMb: (await memoryOf(pid)).residentBytes / 1024 / 1024 } }
}

/** Deletes a topic and waits until the broker is idle, so that file deletion does not affect the next round. */
export async function removeTopic({ client, pid }: Contestant, topic: string): Promise<void> {
  succeeded(await client.admin.topics.delete([topic]))
  for (let look = 0; pid !== undefined && look < IDLE_LOOKS_MAX; look++) {
    const before = await cpuSecondsOf(pid)
    await delay(IDLE_LOOK_MS)
    if ((await cpuSecondsOf(pid)) - before < IDLE_LOOK_MS / 1000 / 4) return
  }
}

const IDLE_LOOK_MS = 200
const IDLE_LOOKS_MAX = 25

/**
 * Touches and frees as much memory as the page cache will need. A virtual machine returns free pages to its host, and
 * faulting them back in adds large, random delays.
 */
export function warmMemory(sizeBytes: number): void {
  letGo(new Uint8Array(Math.min(sizeBytes, freemem() / 2, 2 ** 31)).fill(1).buffer)
}

/** Flushes dirty pages, so that one round does not pay for the previous round's writes. */
export async function settleDisk(): Promise<void> {
  await once(spawn('sync', { stdio: 'ignore' }), 'exit')
}
