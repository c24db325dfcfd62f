import { setTimeout as delay } from 'node:timers/promises'
import { type Client, succeeded, type WantedPlace } from '@ottla/client'
import { ToolError } from '@ottla/rig'

const POLL_MS = 20
const WAIT_MS_MAX = 600_000

export async function createTopic(
  { admin }: Client,
  name: string,
  partitions: number,
  configs: Record<string, string>,
): Promise<void> {
  succeeded(await admin.topics.create([{ name, partitions, configs }]))
  // Wait for the partitions' leaders, because the load generator does not retry.
  await listOffsets({ admin }, name, partitions, 'latest')
}

export function listOffsets(
  { admin }: Pick<Client, 'admin'>,
  topic: string,
  count: number,
  at: WantedPlace['at'],
): Promise<number[]> {
  return admin.partitions.offsetsAt(
    Array.from({ length: count }, (_, partition) => ({ topic, partition })),
    at,
  )
}

export async function waitUntil(what: string, holds: () => Promise<boolean>): Promise<void> {
  const deadlineMs = performance.now() + WAIT_MS_MAX
  while (!(await holds())) {
    if (performance.now() > deadlineMs) throw new ToolError(`gave up waiting until ${what}`)
    await delay(POLL_MS)
  }
}
