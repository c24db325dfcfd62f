import { BrokerProcess, type BrokerProgram, freePorts, ottla, RegistryProcess, until } from '@ottla/rig'
import { type Registered, RegisteringClient } from './registering-client.ts'

export interface RegistryOptions {
  /** The number of faults. Kills and pauses of the leader alternate. */
  readonly rounds: number
  /** The broker that stores the schemas topic. Defaults to Ottla. */
  readonly program?: BrokerProgram
  /** The `bin/ottla.js` of another release, which runs the second registry. */
  readonly otherBuild?: string
  readonly say?: (line: string) => void
}

export interface RegistryReport {
  readonly kills: number
  readonly pauses: number
  readonly registrations: number
}

const CLIENTS = 8
/** The number of registrations that must succeed between faults. */
const BETWEEN = 40
const WITHIN_MS = 90_000

/**
 * Runs eight clients against two registries that share a topic, while the leader is killed or paused until the other
 * takes over. No ID may be assigned twice, and both registries must end with every acknowledged schema.
 */
export async function killRegistries(options: RegistryOptions): Promise<RegistryReport> {
  const { rounds, program = ottla(), say = () => {} } = options
  const broker = await BrokerProcess.launch(program)
  const builds = [undefined, options.otherBuild]
  const nodes = (await freePorts(2)).map((port, index) => new RegistryProcess(broker.bootstrap, port, builds[index]))
  const urls = nodes.map(({ url }) => url)
  const clients = Array.from({ length: CLIENTS }, (_, number) => new RegisteringClient(number, urls))
  const registered = () => clients.flatMap((client) => client.registered)
  const more = async (count: number) => {
    const wanted = registered().length + count
    await waitUntil(`${wanted} registrations are answered`, async () => registered().length >= wanted)
  }
  let [kills, pauses] = [0, 0]
  try {
    for (const node of nodes) await node.start()
    const running = clients.map((client) => client.run())
    await more(BETWEEN)
    for (let round = 0; round < rounds; round += 1) {
      const leader = await leaderOf(nodes)
      if (round % 2 === 0) {
        kills += 1
        await leader.kill()
        await more(BETWEEN)
        await leader.start()
      } else {
        pauses += 1
        leader.pause()
        await more(BETWEEN)
        leader.resume()
      }
      await more(BETWEEN)
      say(
        `round ${round + 1}: ${round % 2 === 0 ? 'killed' : 'paused'} ${leader.url}, ${registered().length} registrations`,
      )
    }
    for (const client of clients) client.stop()
    await Promise.all(running)
    await checkRegistrations(urls, registered())
    return { kills, pauses, registrations: registered().length }
  } catch (error) {
    throw new Error(`the last output of the registries:\n${nodes.map(({ output }) => output).join('\n')}`, {
      cause: error,
    })
  } finally {
    for (const client of clients) client.stop()
    await Promise.all(nodes.map((node) => node.kill()))
    await broker.dispose()
  }
}

/** Checks that IDs and schemas map one to one, and that every registry has every registration. */
export async function checkRegistrations(urls: readonly string[], registered: readonly Registered[]): Promise<void> {
  const schemas = new Map<number, string>()
  for (const { id, schema } of registered) {
    const other = schemas.get(id)
    if (other !== undefined && other !== schema) throw new Error(`id ${id} was given to ${other} and to ${schema}`)
    schemas.set(id, schema)
  }
  if (schemas.size !== new Set(schemas.values()).size) throw new Error('a schema has two ids')
  for (const url of urls) await checkAt(url, registered)
}

/** Checks the registrations on one node, allowing time for a restarted node to catch up. */
async function checkAt(url: string, registered: readonly Registered[]): Promise<void> {
  for (const { id, subject, version, schema } of registered) {
    await waitUntil(`${url} has version ${version} of ${subject} with id ${id}`, async () => {
      const response = await fetch(`${url}/subjects/${subject}/versions/${version}`)
      const found = (await response.json()) as Registered
      return found.id === id && found.schema === schema
    })
  }
}

/** Waits until all registries log the same leader, and returns that leader. */
async function leaderOf(nodes: readonly RegistryProcess[]): Promise<RegistryProcess> {
  let leader: RegistryProcess | undefined
  await waitUntil('the registries have a leader', async () => {
    const named = nodes.map(({ leaderUrl }) => leaderUrl)
    leader = named.every((url) => url === named[0]) ? nodes.find(({ url }) => url === named[0]) : undefined
    return leader !== undefined
  })
  return leader!
}

const waitUntil = (condition: string, holds: () => Promise<boolean>) =>
  until(condition, holds, { withinMs: WITHIN_MS, intervalMs: 20 })
