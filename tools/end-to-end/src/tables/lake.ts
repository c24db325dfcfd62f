import { BrokerProcess, freePorts, ottla, ottlaFile, runProgram, until } from '@ottla/rig'
import { postJson } from '../console/broker-with-console.ts'

export type Lake = Awaited<ReturnType<typeof launchLake>>

export const PATIENCE = { withinMs: 180_000, intervalMs: 250 }

/** Launches a broker with a registry, Connect and the table server. Its tables commit several times a second. */
export async function launchLake(flags: readonly string[] = [], settings: Record<string, string> = {}) {
  const [registry, connect, tables] = (await freePorts(3)).map((port) => `127.0.0.1:${port}`)
  const own = [
    `--with=schema-registry=${registry},connect=${connect},tables=${tables}`,
    '--override',
    'iceberg.control.commit.interval-ms=300',
  ]
  const plain = ottla()
  const command: typeof plain.command = (place) => {
    const { file, args } = plain.command(place)
    return { file, args: [...args, ...own, ...flags] }
  }
  const all = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1', ...settings }
  const broker = await BrokerProcess.launch({ ...plain, command }, { settings: all })
  await until('the servers are ready', async () => !broker.isRunning || broker.output.includes('ready in'), PATIENCE)
  if (!broker.isRunning) throw new Error(`the broker has exited:\n${broker.output}`)
  return {
    broker,
    registryUrl: `http://${registry}`,
    connectUrl: `http://${connect}`,
    ...manageTables(`http://${tables}`),
  }
}

/** Returns the operations of the table server at this address. */
export function manageTables(uri: string) {
  return {
    uri,
    create: (request: object) => postJson(`${uri}/tables`, request),
    /** Runs `ottla tables`, and returns all of its output. */
    async run(...args: string[]): Promise<string> {
      const { stdout, stderr } = await runProgram(process.execPath, [ottlaFile(), 'tables', ...args, '--url', uri])
      return `${stdout}${stderr}`
    },
    /** Waits until the table has all records of its topic. Rejects with the table's errors if it stops. */
    async catchUp(name: string, headers: Record<string, string> = {}): Promise<void> {
      const hasCaughtUp = async () => {
        const response = await fetch(`${uri}/tables/${name}`, { headers })
        const table = (await response.json()) as {
          state: string
          lag: number | null
          errors?: string[]
          message?: string
        }
        if (!response.ok || table.state === 'FAILED') throw new Error(`${name}: ${table.errors ?? table.message}`)
        return table.lag === 0
      }
      await until(`the table ${name} has caught up`, hasCaughtUp, PATIENCE)
    },
  }
}
