import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { lastLines, runProgram, workspaceFolder } from '@ottla/rig'
import type { Network } from '../cluster/network.ts'

/** A client's network namespace, and the broker address that it is given. */
export interface Route {
  readonly network: Network
  readonly place: number
  readonly address: string
}

interface ClusterListing {
  readonly brokers: readonly { readonly id: number; readonly name: string }[]
  readonly topics: readonly { readonly topic: string; readonly partitions: readonly unknown[] }[]
}

export async function listCluster(route: Route): Promise<ClusterListing> {
  return JSON.parse(await run(route, 'kcat', ['-b', route.address, '-L', '-J', '-m', '30']))
}

/** Writes records to a new topic with kcat, and reads them in a consumer group. */
export async function roundTrip(route: Route): Promise<void> {
  const { address } = route
  const topic = `round-trip-${randomUUID()}`
  const cli = join(workspaceFolder(), 'apps/cli/bin/ottla.js')
  await run(route, process.execPath, [cli, 'kafka-topics', '--bootstrap-server', address, '--create', '--topic', topic])
  const values = ['a', 'b', 'c']
  await run(route, 'kcat', ['-b', address, '-P', '-t', topic], values.join('\n'))
  const read = await run(route, 'kcat', ['-b', address, '-G', topic, '-X', 'auto.offset.reset=earliest', '-c3', topic])
  assert.deepEqual(read.trim().split('\n').sort(), values)
}

async function run({ network, place, address }: Route, file: string, args: string[], input = ''): Promise<string> {
  const command = network.commandAt(place, { file, args })
  const { code, stdout, stderr } = await runProgram(command.file, command.args, { input, timeoutMs: 90_000 })
  if (code !== 0) throw new Error(`a client of ${address} failed: ${lastLines(`${stdout}${stderr}`, 3)}`)
  return stdout.toString()
}
