import { type Client, succeeded } from '@ottla/client'
import { BrokerProcess, freePorts, until } from '@ottla/rig'
import { withClient } from '../load/with-client.ts'
import { type GrowingNodeOptions, growingNode } from './growing-node.ts'

const SETTINGS = {
  'offsets.topic.replication.factor': '1',
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
}

/**
 * Grows a standalone node into a cluster. A broker joins, then a controller joins and takes over, and the first node
 * becomes a plain broker. Topics are created throughout, and all must exist at the end.
 */
export async function growFromOne(say: (line: string) => void = () => {}): Promise<{ readonly topics: number }> {
  const nodes: BrokerProcess[] = []
  const ports = await freePorts(5)
  const [first, firstController, second, third] = ports as [number, number, number, number]
  const servers = { 'controller.quorum.bootstrap.servers': `127.0.0.1:${firstController},127.0.0.1:${third}` }
  let clusterId: string | undefined
  const launch = async (
    options: Omit<GrowingNodeOptions, 'clusterId'>,
    nodePorts: readonly number[],
    folder?: string,
  ) => {
    const program = growingNode({ ...options, clusterId })
    const place = folder === undefined ? {} : { folder }
    const node = await BrokerProcess.launch(program, { settings: SETTINGS, ports: nodePorts, ...place })
    nodes.push(node)
    return node
  }
  const topics: string[] = []
  const create = async (client: Client, name: string) => {
    succeeded(await client.admin.topics.create([{ name, partitions: 4 }]))
    topics.push(name)
  }
  try {
    // Start without quorum settings, as `ottla broker start` does by default.
    const one = await launch({ id: 1, roles: ['broker', 'controller'], quorum: {} }, [first, firstController])
    await withClient(one.bootstrap, async (client) => {
      await create(client, 'alone')
      clusterId = (await client.admin.cluster.describe()).clusterId ?? undefined
    })

    const two = await launch({ id: 2, roles: ['broker'], quorum: servers }, [second])
    await withClient(two.bootstrap, (client) => create(client, 'with-a-broker'))
    say('a broker has joined the single node')

    const joining = {
      id: 3,
      roles: ['controller'],
      quorum: servers,
      formatFlags: ['--no-initial-controllers'],
    } as const
    await launch(joining, [third])
    await withClient(two.bootstrap, async (client) => {
      const { quorum, features } = client.admin
      const newcomer = await until('the new controller follows', async () =>
        (await quorum.describe()).observers.find(({ id }) => id === 3),
      )
      const [upgraded] = await features.update([{ feature: 'kraft.version', level: 1, type: 'upgrade' }])
      if (upgraded!.error !== undefined) throw upgraded!.error
      await quorum.addVoter(newcomer, [{ name: 'CONTROLLER', host: '127.0.0.1', port: third }])
      await create(client, 'with-two-controllers')
      const own = (await quorum.describe()).voters.find(({ id }) => id === 1)!
      await quorum.removeVoter(own)
      await until('the new controller leads', async () => (await quorum.describe()).leaderId === 3)
      await create(client, 'with-the-new-controller')
    })
    say('a controller has joined, and has taken over')

    await one.stop()
    const broker = await launch({ id: 1, roles: ['broker'], quorum: servers }, [first], one.folder)
    await withClient(broker.bootstrap, async (client) => {
      await create(client, 'from-a-broker-alone')
      const { voters, observers } = await client.admin.quorum.describe()
      const ids = [voters, observers].map((replicas) =>
        replicas
          .map(({ id }) => id)
          .sort()
          .join(),
      )
      if (ids[0] !== '3' || ids[1] !== '1,2') throw new Error(`voters ${ids[0]}, observers ${ids[1]}`)
      await until('the broker knows all topics', async () => {
        const known = new Set((await client.admin.topics.list()).map(({ name }) => name))
        return topics.every((name) => known.has(name))
      })
    })
    say(`the first node is now only a broker; all ${topics.length} topics exist`)
    return { topics: topics.length }
  } catch (error) {
    const words = nodes.map(({ name, output }) => `${name}: ${output}`)
    throw new Error(`the last output of all processes:\n${words.join('\n')}`, { cause: error })
  } finally {
    await Promise.allSettled(nodes.map((node) => node.dispose()))
  }
}
