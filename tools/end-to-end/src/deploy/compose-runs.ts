import assert from 'node:assert/strict'
import { hostOf } from '../cluster/network.ts'
import { until } from '../cluster/topic.ts'
import { useCompanions } from './companions.ts'
import { readComposeFile } from './compose.ts'
import { Container, createVolume } from './container.ts'
import { findImage } from './image.ts'
import type { Run, RunContext } from './run.ts'

export const composeRuns: Readonly<Record<string, Run>> = {
  async 'compose-single-node'(context) {
    await withServices(context, 'single-node', async (containers) => {
      const first = containers.get('kafka')!
      await first.exec(['sh', '-c', 'echo hello | ottla produce greetings -b localhost:9092'])
      await first.stop()
      const second = new Container(first.spec)
      containers.set('kafka', second)
      await until('kafka is healthy again', () => second.isHealthy())
      const consume = 'ottla kafka-console-consumer --bootstrap-server kafka:19092 --topic greetings --from-beginning'
      assert.match(await second.exec([...consume.split(' '), '--max-messages', '1']), /^hello$/m)
      context.say('a record survives a restart')
    })
  },

  async 'compose-cluster'(context) {
    await withServices(context, 'cluster', async (containers) => {
      const console = hostOf(containers.get('console')!.spec.place)
      await useCompanions({
        'schema-registry': 'schema-registry',
        connect: 'connect',
        'rest-proxy': 'rest-proxy',
        console,
      })
      context.say('the companions work')
    })
  },
}

/** Starts a compose file's services like `docker compose up --wait`, calls `use`, and stops them. */
async function withServices(
  { images, hosts, say }: RunContext,
  file: string,
  use: (containers: Map<string, Container>) => Promise<void>,
): Promise<void> {
  const services = Object.entries(await readComposeFile(file))
  const stages = [false, true].map((waits) => services.filter(([, { depends_on }]) => !!depends_on === waits))
  const containers = new Map<string, Container>()
  try {
    for (const stage of stages) {
      for (const [hostname, { image, environment, tmpfs, volumes = [] }] of stage) {
        const targets = [...tmpfs, ...volumes.map(({ target }) => target)]
        const mounts = targets.map((target) => ({ source: createVolume(), target }))
        const place = await hosts.add([hostname])
        const spec = { image: findImage(images, image), network: hosts.network, place, hostname, mounts }
        containers.set(hostname, new Container({ ...spec, env: environment }))
      }
      for (const [name] of stage) await until(`${name} is healthy`, () => containers.get(name)!.isHealthy())
    }
    say(`healthy: ${[...containers.keys()].join(', ')}`)
    await use(containers)
    for (const stage of stages.reverse()) await Promise.all(stage.map(([name]) => containers.get(name)!.stop()))
    for (const { spec } of containers.values()) await hosts.remove(spec.place)
  } catch (cause) {
    const outputs = [...containers.values()].map(({ output }) => output)
    throw new Error(['the containers printed last:', ...outputs].join('\n'), { cause })
  }
}
